using System.Diagnostics;
using System.Text.RegularExpressions;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>Makes the command line and the environment of a local program from those of a container.</summary>
/// <param name="hasOwnPaths">Whether the pod's files are at the pod's paths. Otherwise these paths are rewritten.</param>
internal sealed partial class PodCommand(LocalProgram program, PodFolder folder, bool hasOwnPaths)
{
    /// <summary>The user's home folder, if it has a kubeconfig that a program could use by default.</summary>
    public string? HomeWithKubeconfig { get; } =
        (program.Environment.GetValueOrDefault("HOME") ?? Environment.GetEnvironmentVariable("HOME"))
        is ['/', ..] home && File.Exists($"{home}/.kube/config") ? home : null;

    public ProcessStartInfo For(PodContainer container)
    {
        var arguments = PodArguments.For(program, container.Command, container.Args) ?? [];
        var command = new ProcessStartInfo(ProgramFile.Find(program), [.. program.Arguments, .. arguments.Select(Locate)])
        {
            WorkingDirectory = ProgramFile.WorkingFolder(program),
        };
        var variables = command.Environment;
        foreach (var name in variables.Keys.Where(name => NotInherited().IsMatch(name)).ToList()) variables.Remove(name);
        Unbuffer(command);
        // controller-runtime looks for its certificate in the temporary folder.
        if (!hasOwnPaths) variables["TMPDIR"] = variables["TMP"] = Directory.CreateDirectory(folder.PathOf("/tmp")).FullName;
        // The pod's PATH is that of its image.
        foreach (var (name, value) in container.Env.Where(variable => variable.Key != "PATH")) variables[name] = Locate(value);
        if (!hasOwnPaths)
        {
            // Without the token at its usual path, these would keep some clients from using KUBECONFIG.
            variables.Remove("KUBERNETES_SERVICE_HOST");
            variables.Remove("KUBERNETES_SERVICE_PORT");
        }

        variables["KUBECONFIG"] = hasOwnPaths ? NamespaceSandbox.Kubeconfig : folder.Kubeconfig;
        foreach (var (name, value) in program.Environment) variables[name] = value;
        if (!hasOwnPaths) ReplaceHome(variables);
        var exempt = variables.Where(variable => variable.Key is "NO_PROXY" or "no_proxy").Select(variable => variable.Value);
        if (variables.Keys.Any(name => name.ToUpperInvariant() is "HTTPS_PROXY" or "HTTP_PROXY" or "ALL_PROXY"))
            variables["NO_PROXY"] = variables["no_proxy"] = string.Join(',', exempt.Distinct().Append("127.0.0.1"));
        return command;

        string Locate(string text) => hasOwnPaths ? text : AbsolutePath().Replace(text, path =>
            container.Mounts.Any(mount => IsInside(path.Value, mount.Path)) ? folder.PathOf(path.Value) : path.Value);
    }

    /// <summary>The variables of this process that a program gets.</summary>
    public static Dictionary<string, string?> InheritedVariables() =>
        new ProcessStartInfo().Environment.Where(variable => !NotInherited().IsMatch(variable.Key)).ToDictionary(StringComparer.Ordinal);

    /// <summary>Python holds back what it prints to a pipe, and loses it when it is killed.</summary>
    public static void Unbuffer(ProcessStartInfo command) => command.Environment.TryAdd("PYTHONUNBUFFERED", "1");

    public static bool IsInside(string path, string parent) => $"{path}/".StartsWith($"{parent}/", StringComparison.Ordinal);

    /// <summary>The paths in a text such as <c>--config=/etc/app.yaml</c> or <c>/bin:/usr/bin</c>.</summary>
    public static IEnumerable<string> PathsIn(string? text) => AbsolutePath().Matches(text ?? "").Select(path => path.Value);

    /// <summary>Replaces the home folder by one that links to all its entries except <c>.kube</c>.</summary>
    private void ReplaceHome(IDictionary<string, string?> variables)
    {
        if (OperatingSystem.IsWindows())
        {
            // Links need a privilege there, so the folder has only the pod's kubeconfig.
            if (File.Exists(Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".kube", "config")))
                variables["HOME"] = variables["USERPROFILE"] = folder.Home;
            return;
        }

        if (HomeWithKubeconfig is not { } home || variables["HOME"] != home) return;
        foreach (var entry in Directory.EnumerateFileSystemEntries(home))
        {
            if (Path.Combine(folder.Home, Path.GetFileName(entry)) is var link && !Path.Exists(link)) File.CreateSymbolicLink(link, entry);
        }

        variables["HOME"] = folder.Home;
    }

    [GeneratedRegex("^(KUBERNETES_.*|(HTTPS?|ALL)_PROXY|TMPDIR)$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NotInherited();

    [GeneratedRegex("""(?<=^|[\s=,:"']|://)/(?!/)[^\s,:"']+""")]
    private static partial Regex AbsolutePath();
}
