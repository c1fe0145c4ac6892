using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Resources.Kubeconfigs;

/// <summary>The kubeconfig files of a command, merged as kubectl merges them: the first file that has an entry or sets the current context
/// wins, and entries are never combined.</summary>
public sealed class KubeconfigSet
{
    private readonly List<KubeConfigDocument> _files;

    /// <param name="paths">In order of precedence. Those that do not exist are skipped.</param>
    /// <exception cref="KubeConfigException">A file is unreadable or malformed.</exception>
    public KubeconfigSet(IReadOnlyList<string> paths)
    {
        _files = [.. paths.Where(Path.Exists).Select(KubeConfigDocument.Load)];
        IsMissing = _files.Count == 0;
        if (IsMissing) _files.Add(new KubeConfigDocument(paths[^1]));
    }

    /// <summary>The error for a command that has no file.</summary>
    public static string NoneFound => DescribeMissing(ClusterPaths.From(null));

    /// <summary>None of the files exists.</summary>
    public bool IsMissing { get; }

    public IReadOnlyList<KubeConfigDocument> Files => _files;

    /// <summary>Gets new entries and the current context: the first file that exists, or else the last one.</summary>
    public KubeConfigDocument Default => _files[0];

    public string? CurrentContext => _files.Select(f => f.CurrentContext).FirstOrDefault(name => name is not null);

    /// <summary>The file of <c>--kubeconfig</c>, else those in KUBECONFIG, else ~/.kube/config, else that of the local cluster.</summary>
    public static IReadOnlyList<string> Paths(string? option)
    {
        if (!string.IsNullOrEmpty(option)) return [option];
        var listed = Environment.GetEnvironmentVariable("KUBECONFIG")?.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        if (listed is { Length: > 0 }) return [.. listed.Distinct()];
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        var (own, local) = (Path.Combine(home, ".kube", "config"), ClusterPaths.From(null).AdminKubeconfig);
        return [!File.Exists(own) && File.Exists(local) ? local : own];
    }

    internal static string DescribeMissing(ClusterPaths paths)
    {
        using var readable = RegularFiles.OpenRead(paths.SpecFile);
        return readable is not null && ClusterSpec.Load(paths) is { IsWorker: true } worker
            ? $"no kubeconfig found: {worker.RequireMachine().Name} is a worker; run this on the control plane, or set KUBECONFIG to a file that "
                + "`mk kubeconfig` has printed there"
            : "no kubeconfig found; set KUBECONFIG, or start a cluster with `mk up`";
    }

    /// <summary>The file whose entry counts, or null.</summary>
    public KubeConfigDocument? FileOf(string section, string name) => _files.Find(f => f.Section(section).ContainsKey(name));

    public JsonObject? Find(string section, string name) => FileOf(section, name)?.Section(section)[name]?.AsObject();

    /// <summary>An entry that is to be changed. If there is none, it is added to the default file.</summary>
    public JsonObject FindOrAdd(string section, string name) =>
        Find(section, name) ?? (Default.Section(section)[name] = new JsonObject()).AsObject();

    public IReadOnlyList<string> Names(string section) =>
        [.. _files.SelectMany(f => f.Section(section).Select(e => e.Key)).Distinct().Order(StringComparer.Ordinal)];

    /// <param name="name">Empty clears it in the file that sets it.</param>
    public void SetCurrentContext(string name)
    {
        if (name == (CurrentContext ?? "")) return;
        (name.Length > 0 ? Default : _files.First(f => f.CurrentContext is not null)).Root[KubeConfigDocument.Current] = name;
    }

    /// <summary>A copy of everything that counts. Paths stay as they are written.</summary>
    public KubeConfigDocument Merged()
    {
        var merged = new KubeConfigDocument(Default.File);
        foreach (var (key, value) in _files.SelectMany(f => f.Root)) merged.Root.TryAdd(key, value?.DeepClone());
        foreach (var section in KubeConfigDocument.Sections)
        {
            foreach (var name in Names(section)) merged.Section(section)[name] = Find(section, name)!.DeepClone();
        }

        merged.Root[KubeConfigDocument.Current] = CurrentContext;
        return merged;
    }
}
