using System.CommandLine;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Integration.Tests.Store;

/// <summary>The steps of <c>mk init --backup-url</c> and <c>mk init --restore</c>, with the real mk-store.</summary>
public sealed class BucketRestoreTests : IDisposable
{
    private const string Url = "s3://bucket/lab";

    private readonly TemporaryFolder _folder = new();
    private readonly BackupOptions _options = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_scheduled_backup_is_restored_on_another_machine()
    {
        await using var s3 = await FakeS3.StartAsync();
        await File.WriteAllTextAsync(_folder["aws"], $"aws_access_key_id = {FakeS3.KeyId}\naws_secret_access_key = {FakeS3.Secret}\n");
        await File.WriteAllTextAsync(_folder["keys"], "sealed");
        var command = new Command("init");
        foreach (var option in _options.All) command.Options.Add(option);
        var flags = command.Parse([$"--backup-url={Url}", $"--backup-endpoint={s3.Endpoint}", $"--backup-credentials={_folder["aws"]}"]);
        var paths = new ClusterPaths(_folder["old"]);
        paths.CreateFolders();
        (await _options.CheckAsync(flags, paths, mustBeEmpty: true, default))!.Save(paths);
        Assert.Empty(s3.Objects);
        await BackUpAsync(paths);
        await DownloadAsync(paths, s3);

        var fresh = new ClusterPaths(_folder["new"]);
        var refusal = await Assert.ThrowsAsync<CommandException>(() => _options.CheckAsync(flags, fresh, mustBeEmpty: true, default));
        Assert.Contains($"--restore {Url}", refusal.Message, StringComparison.Ordinal);
        using var backup = await _options.FetchAsync(flags, Url, fresh, default);
        Assert.True(backup.IsProven);
        Assert.Equal("sealed"u8.ToArray(), backup.Attachment);
        Assert.Equal(s3.Endpoint, backup.AccessTo(Url)?.Endpoint);
        Assert.Null(backup.AccessTo("s3://bucket/other"));
        await using var restored = new OurMember(fresh.Store(1));
        await backup.RestoreAsync("one", restored.Peer, restored.DataFolder, default);
        await restored.StartAsync();
        Assert.Equal("1", Assert.Single((await restored.GetAsync("a")).Kvs).Value.ToStringUtf8());

        s3.Objects[$"lab/{backup.Name}"][5000] ^= 1;
        refusal = await Assert.ThrowsAsync<CommandException>(() => _options.FetchAsync(flags, Url, fresh, default));
        Assert.StartsWith($"the backup {backup.Name} is damaged", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>The proxy is a second server, which answers in place of the first and has one backup.</summary>
    [Theory]
    [InlineData(null, "backups: 0")]
    [InlineData("http://s3.invalid", "backups: 1")]
    public async Task The_proxy_is_chosen_by_the_rules_of_Go(string? endpoint, string expected)
    {
        await using var local = await FakeS3.StartAsync();
        await using var proxy = await FakeS3.StartAsync();
        proxy.Objects["lab/one.db"] = [];
        await File.WriteAllTextAsync(_folder["s3"],
            $$"""{"endpoint": "{{endpoint ?? local.Endpoint}}", "accessKeyId": "{{FakeS3.KeyId}}", "secretAccessKey": "s"}""");

        var run = await Tool.RunAsync(OurMember.Binary, ["check-bucket", $"--backup-s3-url={Url}", $"--backup-s3-config={_folder["s3"]}"],
            environment: [("HTTP_PROXY", proxy.Endpoint), ("NO_PROXY", ".example.com,127.0.0.0/8")]);

        Assert.Contains(expected, run.Require(), StringComparison.Ordinal);
    }

    /// <summary>The steps of mk run in this process, and start the mk-store beside it. This runs the tested one.</summary>
    private async Task DownloadAsync(ClusterPaths paths, FakeS3 s3)
    {
        var folder = Directory.CreateDirectory(_folder["downloads"]);
        (await Tool.RunAsync(OurMember.Binary,
            ["fetch", Url, $"--backup-dir={folder.FullName}", $"--backup-s3-config={BucketAccess.FileOf(paths)}"])).Require();
        var file = Assert.Single(folder.GetFiles("*.db"));
        Assert.Equal(s3.Objects[$"lab/{file.Name}"], await File.ReadAllBytesAsync(file.FullName));
    }

    private async Task BackUpAsync(ClusterPaths paths)
    {
        await using var member = new OurMember(paths.Store(1));
        await member.StartAsync();
        await member.PutAsync("a", "1");
        await member.KillAsync();
        await member.StartAsync($"--backup-dir={paths.Backups}", "--backup-interval=4s", $"--backup-attachment={_folder["keys"]}",
            $"--backup-s3-url={Url}", $"--backup-s3-config={BucketAccess.FileOf(paths)}");
        await member.Process.WaitUntilAsync(
            () => Task.FromResult(member.Process.Output.Contains($"uploaded to {Url}", StringComparison.Ordinal)));
        Assert.DoesNotContain(FakeS3.Secret, member.Process.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("AWSSDK", await File.ReadAllTextAsync($"/proc/{member.Process.Id}/maps"), StringComparison.Ordinal);
    }
}
