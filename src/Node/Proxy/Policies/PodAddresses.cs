using System.Net;
using System.Text.Json;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Proxy.Policies;

/// <summary>The addresses of the pods of this machine, from the results that container runtimes keep of each call of CNI. They are there before
/// the API server knows them, and also while it is away: a pod that is restarted then gets a new address, and has to be reachable at it.
/// </summary>
/// <param name="folder">The folder of the results.</param>
public sealed class PodAddresses(string folder = PodAddresses.DefaultFolder) : IDisposable
{
    /// <summary>The library that container runtimes use has no other default.</summary>
    internal const string DefaultFolder = "/var/lib/cni/results";
    private FileSystemWatcher? _watcher;

    public bool IsWatching => _watcher is { EnableRaisingEvents: true };

    /// <param name="changed">Called whenever a pod gets or loses an address.</param>
    /// <exception cref="IOException">The machine has no watches left, or the folder cannot be created.</exception>
    public void Watch(Action changed)
    {
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _watcher?.Dispose();
        _watcher = new FileSystemWatcher(folder) { NotifyFilter = NotifyFilters.FileName | NotifyFilters.LastWrite };
        _watcher.Changed += (_, _) => changed();
        _watcher.Deleted += (_, _) => changed();
        _watcher.Renamed += (_, _) => changed();
        _watcher.Error += (_, _) => changed(); // there were too many changes
        FileWatching.Start(_watcher);
    }

    /// <returns>The addresses by the uid of the pod.</returns>
    /// <remarks>A pod has several results while an old sandbox of it exists. The newest counts.</remarks>
    public IReadOnlyDictionary<string, string[]> Read() =>
        ReadPods().GroupBy(p => p.Uid, StringComparer.Ordinal).ToDictionary(g => g.Key, g => g.Last().Addresses, StringComparer.Ordinal);

    /// <returns>All results, the oldest first.</returns>
    public IReadOnlyList<LocalPod> ReadPods()
    {
        List<LocalPod> pods = [];
        if (!Directory.Exists(folder)) return pods;
        foreach (var file in new DirectoryInfo(folder).EnumerateFiles().OrderBy(f => f.LastWriteTimeUtc))
        {
            try
            {
                using var result = JsonDocument.Parse(File.ReadAllBytes(file.FullName));
                if (Find(result.RootElement) is { } pod) pods.Add(pod);
            }
            catch (Exception e) when (e is JsonException or IOException or InvalidOperationException or KeyNotFoundException)
            {
                // It is just being written or removed, or it belongs to another program.
            }
        }

        return pods;
    }

    public void Dispose() => _watcher?.Dispose();

    private static LocalPod? Find(JsonElement result)
    {
        var arguments = result.GetProperty("cniArgs").EnumerateArray().ToLookup(a => a[0].GetString(), a => a[1].GetString());
        // The pod's loopback device has a result, too.
        string[] ips = [.. result.GetProperty("result").GetProperty("ips").EnumerateArray()
            .Select(ip => ip.GetProperty("address").GetString()!.Split('/')[0])
            .Where(ip => IpFamily.Of(ip) is not null && !IPAddress.IsLoopback(IPAddress.Parse(ip)))];
        if (ips.Length == 0 || arguments["K8S_POD_UID"].FirstOrDefault() is not { } uid) return null;
        var link = result.GetProperty("result").TryGetProperty("interfaces", out var links)
            ? links.EnumerateArray().Where(l => !l.TryGetProperty("sandbox", out _)).Select(l => $"{l.GetProperty("name")}")
                .FirstOrDefault(name => name.StartsWith("veth", StringComparison.Ordinal))
            : null;
        return new LocalPod(uid, arguments["K8S_POD_NAMESPACE"].FirstOrDefault(), link, ips);
    }
}

/// <param name="Link">The node's end of the pod's veth pair.</param>
public sealed record LocalPod(string Uid, string? Namespace, string? Link, string[] Addresses);
