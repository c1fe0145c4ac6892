using System.Runtime.Versioning;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

[SupportedOSPlatform("linux")]
public sealed class LocalVolumeTests(BareCluster shared) : LocalVolumeSuite(shared, hasNamespaces: false)
{
    [Theory]
    [InlineData("rm -rf ./* ./..?*")]
    [InlineData("cd ..; mv serviceaccount gone; ln -s \"$TOP/ci/neighbour\" serviceaccount")]
    public Task A_restart_gives_the_program_its_files_again(string damage) => AssertRestartRepairsAsync(damage);

    [Fact]
    public async Task Without_namespaces_the_program_cannot_delete_or_overwrite_below_a_mount_path_and_the_user_is_told()
    {
        var program = await InstallAsync("TOP/ci TOP/absent", "./op", """
            rm -rf "$TOP"/ci/* 2>&-; mv "$TOP/ci/neighbour" "$TOP/moved" 2>&-; (echo lost >"$TOP/ci/neighbour/notes") 2>&-
            cat work; cd "$TMPDIR" && mkdir own && touch file && mv file own && rm -r own
            """);
        var before = Files();
        await using var pod = await OpenAsync(program);

        var output = await OutputAsync(pod);

        Assert.Contains($" {Top}/ci,", Assert.Single(Notices, notice => notice.Contains(Top, StringComparison.Ordinal)),
            StringComparison.Ordinal);
        Assert.Equal(before, Files());
        Assert.Equal(["work", "(exit code 0)"], output);
    }

    [Fact]
    public void Without_any_protection_a_project_below_a_mount_path_is_refused()
    {
        DeletionGuard.RequireOutside([$"{Top}/ci/neighbour"], Project);
        Assert.All((string[])[$"{Top}/ci", $"{Top}/link"], path => Assert.Contains($"volume at {path},",
            Assert.Throws<TestClusterException>(() => DeletionGuard.RequireOutside([path], Project)).Message, StringComparison.Ordinal));
    }
}
