using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Forms;

/// <summary>Runs the same command lines with the native executable and with the ordinary bundle.</summary>
[Trait("Form", "Native")]
public sealed class SameProgramsTests
{
    [Fact]
    public void Every_program_is_a_link_to_one_executable()
    {
        Assert.True(TestedPrograms.AreNative, "MK_BUNDLE must name a native folder; run ./mk test native");
        Assert.Contains("mk-store", TestedPrograms.Names);
        Assert.All(TestedPrograms.Names.Except(["mk"]), name => Assert.Equal("mk", new FileInfo(TestedPrograms.PathOf(name)).LinkTarget));
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("--version")]
    public Task All_programs_print_the_same(string flag) => Assert.AllAsync(TestedPrograms.Names, name => CompareAsync(name, flag));

    [Theory]
    [InlineData("mk", "up")]
    [InlineData("mk", "init")]
    [InlineData("mk", "get")]
    [InlineData("mk-store", "recover")]
    [InlineData("mk-testing-host", "etcd")]
    [InlineData("mk-testing-host", "kube-apiserver")]
    public Task Commands_have_the_same_help(string program, string command) => CompareAsync(program, command, "--help");

    /// <summary>The executable passes a program's settings to the collector as variables. Here the child is a kubectl that prints its own.
    /// </summary>
    [Theory]
    [InlineData("")]
    [InlineData("DOTNET_gcConcurrent=1")]
    public async Task A_child_inherits_only_the_collector_settings_of_the_user(string setting)
    {
        using var folder = new TemporaryFolder();

        var run = await Tool.RunAsync("sh", ["-ec", $"""
            cd "$1"; printf '#!/bin/sh\nexec /usr/bin/env\n' >kubectl; chmod +x kubectl
            exec env -i PATH="$1" HOME="$1" KUBECONFIG=/dev/null {setting} "$0" proxy
            """, TestedPrograms.PathOf("mk"), folder.Path]);

        var variables = run.Require().Split('\n');
        Assert.Contains($"HOME={folder.Path}", variables);
        Assert.Equal(setting, string.Join(' ', variables.Where(v => v.StartsWith("DOTNET_", StringComparison.Ordinal))));
    }

    private static async Task CompareAsync(string program, params string[] arguments)
    {
        var ordinary = await RunAsync(TestedPrograms.OrdinaryBundle);
        Assert.NotEmpty(ordinary);
        Assert.Equal(ordinary, await RunAsync(TestedPrograms.Folder));

        async Task<string> RunAsync(string folder) => (await Tool.RunAsync(Path.Combine(folder, program), arguments)).Require()
            .Replace(folder, "FOLDER", StringComparison.Ordinal);
    }
}
