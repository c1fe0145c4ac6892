using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

/// <summary>The fallback for a system that denies namespaces.</summary>
public sealed class LocalProgramTests(BareCluster shared) : LocalProgramSuite(shared, hasNamespaces: false)
{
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
