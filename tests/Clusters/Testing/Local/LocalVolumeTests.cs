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
            (echo lost 1<>"$TOP/ci/neighbour/notes") 2>&-; (echo lost >>"$TOP/ci/neighbour/notes") 2>&-; (: >"$TOP/ci/new") 2>&-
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
    public async Task Without_any_protection_a_mount_path_that_the_machine_has_is_refused()
    {
        var unprotected = Namespaces.None("a test") with { FindGuard = () => null };
        await using var elsewhere = await OpenAsync(await InstallAsync("TOP/absent", "./op", ":"), unprotected);

        var program = await InstallAsync("TOP/ci/neighbour", "./op", ":");
        var refusal = await Assert.ThrowsAsync<TestClusterException>(() => OpenAsync(program, unprotected));

        Assert.Contains($"volume at {Top}/ci/neighbour,", refusal.Message, StringComparison.Ordinal);
    }
}
