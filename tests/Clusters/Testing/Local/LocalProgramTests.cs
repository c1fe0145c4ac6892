using System.Threading.Channels;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

/// <summary>These pass whether or not the system allows namespaces.</summary>
public sealed class LocalProgramTests(BareCluster shared) : LocalProgramSuite(shared, hasNamespaces: false)
{
    [Fact]
    public async Task A_program_that_ends_too_early_is_reported_with_its_output()
    {
        var program = await InstallAsync("echo no licence >&2; exit 3", Probe);

        var error = await Assert.ThrowsAsync<TestClusterException>(() => Cluster.RunLocalAsync(program));

        Assert.StartsWith("The program ended before it was ready", error.Message, StringComparison.Ordinal);
        Assert.EndsWith("no licence\n  (exit code 3)", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 143)]
    public async Task A_program_whose_files_have_changed_starts_again_unless_it_is_stopped(bool isStopped, int code)
    {
        var program = await InstallAsync($$"""
            [ "$(cat "$FILE")" = new ] && exit 4
            echo started; until [ "$(cat "${1#*=}")" = new ]; do sleep 0.05; done
            echo changed; exec sleep {{(isStopped ? 600 : 0)}}
            """);
        var lines = Channel.CreateUnbounded<string>();
        await using var running = await Cluster.RunLocalAsync(program with { Output = line => lines.Writer.TryWrite(line) });
        Assert.Equal("started", await lines.Reader.ReadAsync(Patience));

        await Cluster.PatchAsync("configmap/settings", """{"data": {"a": "new"}}""", program.Namespace);

        Assert.Equal("changed", await lines.Reader.ReadAsync(Patience));
        Assert.Equal(code, await (isStopped ? running.StopAsync(Patience) : running.WaitForExitAsync(Patience)));
        Assert.Equal(!isStopped, await lines.Reader.ReadAsync(Patience) == "(exit code 0)");
        Assert.Equal(!isStopped, lines.Reader.TryRead(out _));
    }

    [Fact]
    public async Task Python_is_told_not_to_hold_back_its_output()
    {
        await using var pod = await OpenAsync(await InstallAsync("echo ${PYTHONUNBUFFERED:+set}"));

        Assert.Equal(["set", "(exit code 0)"], await OutputAsync(pod));
    }

    [Theory]
    [InlineData("#! /gone/venv/python -u\n", "needs /gone/venv/python, which does not exist")]
    [InlineData("#!/bin/sh\r\n", "has Windows line endings")]
    public void A_script_that_cannot_start_is_refused_with_the_reason(string script, string reason)
    {
        File.WriteAllText($"{Folder}/op", script);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode($"{Folder}/op", UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var error = Assert.Throws<TestClusterException>(() => ProgramFile.Find(new LocalProgram($"{Folder}/op")));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }
}
