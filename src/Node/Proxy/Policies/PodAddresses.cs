using System.Net;
using System.Text.Json;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Node.Proxy.Policies;

/// <summary>The addresses of the pods of this machine, from the results that container runtimes keep of each call of CNI. They are there before
/// the API server knows them, and also while it is away: a pod that is restarted then gets a new address, and has to be reachable at it.
/// </summary>
/// <param name="folder">The folder of the results.</param>
public sealed class PodAddresses(string folder = PodAddresses.DefaultFolder) : IDisposable
{
    /// <summary>The library that container runtimes use has no other default.</summary>
    private const string DefaultFolder = "/var/lib/cni/results";
    private FileSystemWatcher? _watcher;

    /// <param name="changed">Called whenever a pod gets or loses an address.</param>
    /// <exception cref="IOException">The machine has no watches left, or the folder cannot be created.</exception>
    public void Watch(Action changed)
    {
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _watcher = new FileSystemWatcher(folder) { NotifyFilter = NotifyFilters.FileName | NotifyFilters.LastWrite };
        _watcher.Changed += (_, _) => changed();
        _watcher.Deleted += (_, _) => changed();
        _watcher.Renamed += (_, _) => changed();
        _watcher.Error += (_, _) => changed(); // there were too many changes
        _watcher.EnableRaisingEvents = true;
    }

    /// <returns>The addresses by the uid of the pod.</returns>
    public IReadOnlyDictionary<string, string[]> Read()
    {
        var addresses = new Dictionary<string, string[]>(StringComparer.Ordinal);
        if (!Directory.Exists(folder)) return addresses;
        // A pod has several results while an old sandbox of it exists. The newest counts.
        foreach (var file in new DirectoryInfo(folder).EnumerateFiles().OrderBy(f => f.LastWriteTimeUtc))
        {
            try
            {
                using var result = JsonDocument.Parse(File.ReadAllBytes(file.FullName));
                if (Find(result.RootElement) is var (uid, ips)) addresses[uid] = ips;
            }
            catch (Exception e) when (e is JsonException or IOException or InvalidOperationException or KeyNotFoundException)
            {
                // It is just being written or removed, or it belongs to another program.
            }
        }

        return addresses;
    }

    public void Dispose() => _watcher?.Dispose();

    private static (string Uid, string[] Addresses)? Find(JsonElement result)
    {
        var uid = result.GetProperty("cniArgs").EnumerateArray().FirstOrDefault(a => a[0].GetString() == "K8S_POD_UID");
        // The pod's loopback device has a result, too.
        string[] ips = [.. result.GetProperty("result").GetProperty("ips").EnumerateArray()
            .Select(ip => ip.GetProperty("address").GetString()!.Split('/')[0])
            .Where(ip => IpFamily.Of(ip) is not null && !IPAddress.IsLoopback(IPAddress.Parse(ip)))];
        return uid.ValueKind == JsonValueKind.Array && ips.Length > 0 ? (uid[1].GetString()!, ips) : null;
    }
}
