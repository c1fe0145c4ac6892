using System.Text.Json.Nodes;

namespace MiniKube.Architecture.Tests;

/// <summary>By default, .NET cannot read a file that another process has locked, even in /proc or in a pod's cgroup.</summary>
public sealed class FileLockTests
{
    [Fact]
    public void Only_mk_and_the_store_use_file_locks()
    {
        var programs = Repository.SourceProjects().Where(p => File.Exists(Path.Combine(p.Folder, "Program.cs")));

        Assert.Equal(["mk", "mk-store"], programs.Where(p => !IgnoresLocks(p.File)).Select(p => p.Assembly));
    }

    [Fact]
    public void Code_of_other_programs_does_not_ask_for_a_lock()
    {
        string[] allowed = ["src/Cli/Mk/", "src/Machinery/Cluster/", "src/ControlPlane/Store/"];
        var locking = Repository.SourceFiles().Where(f => File.ReadAllText(f).Contains("FileShare.None", StringComparison.Ordinal));

        Assert.DoesNotContain(locking.Select(Repository.Relative), f => !allowed.Any(a => f.StartsWith(a, StringComparison.Ordinal)));
    }

    private static bool IgnoresLocks(string assembly)
    {
        var config = JsonNode.Parse(File.ReadAllText(Path.ChangeExtension(assembly, "runtimeconfig.json")))!;
        return (bool?)config["runtimeOptions"]!["configProperties"]!["System.IO.DisableFileLocking"] == true;
    }
}
