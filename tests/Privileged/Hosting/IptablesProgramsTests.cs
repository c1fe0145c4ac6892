using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Hosting.Tests;

/// <summary>Needs root and iptables.</summary>
public sealed class IptablesProgramsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-iptables-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(true, true, true, "iptables")]
    [InlineData(false, true, true, "iptables-nft")]
    [InlineData(false, false, true, "iptables-legacy")]
    [InlineData(false, false, false, null)]
    public async Task The_first_variant_that_can_write_rules_is_chosen(bool plain, bool nft, bool legacy, string? expected)
    {
        var working = (await IptablesPrograms.ChooseAsync(default))!.NameOf("iptables-restore");
        var real = Programs.Find(working, Environment.GetEnvironmentVariable("PATH")!)!;
        foreach (var (name, works) in new[] { ("iptables", plain), ("iptables-nft", nft), ("iptables-legacy", legacy) })
            File.CreateSymbolicLink(Path.Combine(_folder, name + "-restore"), works ? "/bin/true" : "/bin/false");
        if (plain)
        {
            File.Delete(Path.Combine(_folder, "iptables-restore"));
            File.CreateSymbolicLink(Path.Combine(_folder, "iptables-restore"), real);
        }

        Assert.Equal(expected, (await IptablesPrograms.ChooseAsync(_folder, default))?.ToString());
    }

    [Theory]
    [InlineData("iptables", "iptables-legacy")]
    [InlineData("ip6tables-restore", "ip6tables-legacy-restore")]
    [InlineData("nft", "nft")]
    public void Only_the_programs_of_iptables_are_renamed(string program, string expected) =>
        Assert.Equal(expected, IptablesPrograms.Legacy.NameOf(program));

    [Fact]
    public void Links_follow_the_choice()
    {
        IptablesPrograms.Legacy.LinkInto(_folder);
        Assert.Equal("iptables-legacy-save", Path.GetFileName(new FileInfo(Path.Combine(_folder, "iptables-save")).LinkTarget));
        IptablesPrograms.Default.LinkInto(_folder);
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }
}
