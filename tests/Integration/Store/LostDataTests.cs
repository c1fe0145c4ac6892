using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Store;

public sealed class LostDataTests
{
    [Fact]
    public async Task A_member_that_has_lost_its_folder_starts_only_from_a_snapshot()
    {
        using var folder = new TemporaryFolder();
        await using var member = new OurMember(folder["data"], $"--data-marker-file={folder["started"]}");
        await member.StartAsync();
        await member.PutUntilDoneAsync("last", "write");
        await member.KillAsync();
        (await Tool.RunAsync(OurMember.Binary, ["snapshot", "save", folder["s.db"], $"--data-dir={member.DataFolder}"])).Require();
        Directory.Delete(member.DataFolder, recursive: true);

        var empty = await Tool.RunAsync("timeout", ["120", OurMember.Binary, .. member.Identity, .. member.Listening]);
        Assert.Contains("the log of this member is missing", empty.Error, StringComparison.Ordinal);

        (await Tool.RunAsync(OurMember.Binary, ["snapshot", "restore", folder["s.db"], .. member.Identity])).Require();
        await member.StartAsync();
        Assert.Equal("write", Assert.Single((await member.GetAsync("last")).Kvs).Value.ToStringUtf8());
    }
}
