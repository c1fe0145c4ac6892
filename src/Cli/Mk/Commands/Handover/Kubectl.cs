using System.CommandLine;
using System.Diagnostics;
using MiniKube.Cli.Mk.Resources;

namespace MiniKube.Cli.Mk.Commands.Handover;

/// <summary>Hands a command line that mk cannot run to the installed kubectl.</summary>
internal static class Kubectl
{
    /// <summary>The files that the callers of this process have started as kubectl, separated by colons.</summary>
    private const string StartedVariable = "MK_STARTED_KUBECTL";

    /// <summary>A plugin of kubectl may call mk again. A file that leads back to mk more often than this is mk itself.</summary>
    private const int MaxNesting = 2;

    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <returns>The exit code of kubectl, or null if the line is not for kubectl.</returns>
    /// <exception cref="CommandLineException">The line needs kubectl, which is not installed.</exception>
    public static async Task<int?> TryRunAsync(RootCommand root, IReadOnlyList<string> words)
    {
        if ((MissingFeature.Find(root, words) ?? Plugin(root, words)) is not { } missing) return null;
        var started = Environment.GetEnvironmentVariable(StartedVariable)?.Split(':') ?? [];
        var program = OnPath("kubectl").FirstOrDefault(file => !IsThisProgram(file) && started.Count(s => s == file) < MaxNesting)
            ?? throw new CommandLineException(
                $"error: mk does not have {missing}, but kubectl does\nInstall kubectl, and mk will pass this command line to it.");
        var start = new ProcessStartInfo(program, words) { Environment = { [StartedVariable] = string.Join(':', [.. started, program]) } };
        if (Kubeconfig() is { } file) start.Environment["KUBECONFIG"] = file;
        return await ForegroundProgram.RunAsync(start);
    }

    /// <summary>Null if kubectl is not installed, or is only a link to mk.</summary>
    public static string? Find() => OnPath("kubectl").FirstOrDefault(file => !IsThisProgram(file));

    /// <summary>For a command that it does not have, or a subcommand of <c>create</c>, kubectl runs the program <c>kubectl-NAME</c>. A
    /// command may also be an alias in the file of <c>--kuberc</c>.</summary>
    private static string? Plugin(RootCommand root, IReadOnlyList<string> words)
    {
        var (parent, file) = words is ["create", ..] ? (CommandLine.Subcommand(root, "create")!, "kubectl-create") : (root, "kubectl");
        if (parent != root) words = [.. words.Skip(1)];
        if (words is not [[not '-', ..] name, ..] || name == "help" || CommandLine.Subcommand(parent, name) is not null) return null;
        if (words.TakeWhile(word => word != "--").Any(word => word.Split('=')[0] == "--kuberc")) return "the aliases of --kuberc";
        foreach (var word in words.TakeWhile(w => !w.StartsWith('-') && !w.Contains('/')))
        {
            file += "-" + word.Replace('-', '_');
            if (OnPath(file).Any()) return $"the plugin \"{name}\"";
        }

        return null;
    }

    /// <summary>The kubeconfig that mk would use, if kubectl might not find it: kubectl does not know the local cluster.</summary>
    private static string? Kubeconfig()
    {
        try
        {
            return string.IsNullOrEmpty(Environment.GetEnvironmentVariable("KUBECONFIG")) ? Connection.FindKubeconfig(null) : null;
        }
        catch (CommandException)
        {
            return null; // some commands of kubectl need no cluster
        }
    }

    /// <summary>Relative folders are ignored, as they are for all programs that mk starts.</summary>
    private static IEnumerable<string> OnPath(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Where(folder => folder.StartsWith('/')).Select(folder => Path.Combine(folder, name))
        .Where(file => File.Exists(file) && Target(file) is var target && File.Exists(target)
            && (File.GetUnixFileMode(target) & Executable) != 0);

    private static bool IsThisProgram(string file) => Target(file) == Environment.ProcessPath || Path.GetFileName(Target(file)) == "mk";

    private static string Target(string file) => File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file;
}
