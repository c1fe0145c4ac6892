using System.Diagnostics;
using MiniKube.Testing;
using MiniKube.Testing.Local;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>How the operator is started if its manifests have no workload.</summary>
internal static class ProgramWithoutPod
{
    /// <summary>Many programs read <c>~/.kube/config</c> whatever <c>KUBECONFIG</c> says, and would work on the user's real cluster. So
    /// the program gets a home folder beside the run's kubeconfig, with that file and with links to all else.</summary>
    public static ProcessStartInfo Describe(LocalProgram program, string kubeconfig)
    {
        var start = new ProcessStartInfo(ProgramFile.Find(program), program.Arguments);
        PodCommand.Unbuffer(start);
        foreach (var (name, value) in program.Environment) start.Environment[name] = value;
        var home = $"{kubeconfig}.home";
        if (!Directory.Exists(home))
        {
            File.CreateSymbolicLink(Path.Combine(Directory.CreateDirectory(Path.Combine(home, ".kube")).FullName, "config"), kubeconfig);
            if (start.Environment.TryGetValue("HOME", out var real) && Directory.Exists(real)) LinkEntries(real, home);
        }

        start.Environment["HOME"] = home;
        return start;
    }

    private static void LinkEntries(string real, string home)
    {
        var entries = new DirectoryInfo(real).EnumerateFileSystemInfos("*", new EnumerationOptions { AttributesToSkip = 0 });
        foreach (var entry in entries.Where(entry => entry.Name != ".kube"))
            File.CreateSymbolicLink(Path.Combine(home, entry.Name), entry.FullName);
    }
}
