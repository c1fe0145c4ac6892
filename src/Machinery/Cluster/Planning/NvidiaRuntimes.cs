using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Protections;

namespace MiniKube.Machinery.Cluster.Planning;

/// <summary>The runtime handlers of NVIDIA's Container Toolkit, with the names that k3s gives them. Each of its programs adds the GPUs to a
/// container, and then runs the <c>runc</c> on its <c>PATH</c>. There it finds our guarded crun, so a pod behaves as with the default
/// handler.</summary>
/// <param name="Handlers">Those whose program is installed.</param>
/// <param name="Default">The one that runs pods without a RuntimeClass; null for none.</param>
public sealed partial record NvidiaRuntimes(IReadOnlyList<string> Handlers, string? Default)
{
    /// <summary>Where NVIDIA's GPU Operator installs the programs.</summary>
    private const string OperatorFolder = "/usr/local/nvidia/toolkit";

    private static readonly (string Handler, string Program)[] Known =
    [
        ("nvidia", "nvidia-container-runtime"), ("nvidia-cdi", "nvidia-container-runtime.cdi"),
        ("nvidia-experimental", "nvidia-container-runtime-experimental"),
    ];

    public static NvidiaRuntimes None { get; } = new([], null);

    /// <param name="path">Folders separated by colons.</param>
    /// <param name="containerd">The folder in which <c>nvidia-ctk runtime configure --set-as-default</c> records the default.</param>
    public static NvidiaRuntimes Find(string path, string containerd)
    {
        string[] folders = [.. path.Split(':').Where(folder => folder.StartsWith('/')), OperatorFolder];
        string[] handlers = [.. Known.Where(k => folders.Any(folder => File.Exists($"{folder}/{k.Program}"))).Select(k => k.Handler)];
        return handlers.Length == 0 ? None : new(handlers, handlers.Intersect([ReadDefault(containerd)]).FirstOrDefault());
    }

    /// <summary>Writes the scripts of all handlers, because running containers need theirs even if it is no longer configured.</summary>
    public static void Write(int n, ClusterPaths paths)
    {
        const string folder = "for-nvidia";
        foreach (var name in (string[])["runc", "docker-runc"])
            RuntimeGuards.Replace(RuntimeNames.FileOf(n, paths, $"{folder}/{name}"), "#!/bin/sh\nexec \"${0%/*/*}/crun\" \"$@\"\n");
        foreach (var (handler, program) in Known)
            RuntimeGuards.Replace(RuntimeNames.FileOf(n, paths, handler),
                $"#!/bin/sh\nPATH=\"${{0%/*}}/{folder}:$PATH:{OperatorFolder}\"\nexec {program} \"$@\"\n");
    }

    public IEnumerable<string> Describe() => Handlers.Select(handler => handler == Default ? $"{handler} (the default)" : handler);

    /// <summary>As in containerd, the files in <c>conf.d</c> override the main one.</summary>
    private static string? ReadDefault(string containerd)
    {
        try
        {
            var more = Directory.Exists($"{containerd}/conf.d") ? Directory.GetFiles($"{containerd}/conf.d", "*.toml") : [];
            return more.Order(StringComparer.Ordinal).Prepend($"{containerd}/config.toml").Where(File.Exists)
                .Select(file => DefaultRuntime().Match(File.ReadAllText(file))).LastOrDefault(match => match.Success)?.Groups[1].Value;
        }
        catch (UnauthorizedAccessException)
        {
            return null;
        }
    }

    [GeneratedRegex("""^\s*default_runtime_name\s*=\s*["']([^"']*)""", RegexOptions.Multiline)]
    private static partial Regex DefaultRuntime();
}
