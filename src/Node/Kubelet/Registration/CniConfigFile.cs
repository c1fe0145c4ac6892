using System.Net;
using System.Text.RegularExpressions;
using MiniKube.Node.Kubelet.Recovery;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>The CNI configuration that containerd generates from the pod CIDRs. It does so only once, but a node that registers again
/// can get other CIDRs. For a runtime that generates none, it is created from the file of the same name with <c>.template</c>.</summary>
/// <param name="path">Null if the kubelet is not responsible for the file.</param>
public sealed partial class CniConfigFile(string? path)
{
    private volatile IPNetwork[] _subnets = [];

    /// <summary>Whether the address is outside the subnets of the file, so that other nodes do not route it here.
    /// False before the first <see cref="Update"/>, and if another network plugin assigns the addresses.</summary>
    public bool IsStale(string address) =>
        _subnets is { Length: > 0 } subnets && IPAddress.TryParse(address, out var ip) && !subnets.Any(n => n.Contains(ip)) && IsInUse();

    /// <summary>Replaces each subnet with the CIDR of its family. containerd reloads the file by itself.</summary>
    /// <exception cref="IOException">The file cannot be read or written.</exception>
    public void Update(IEnumerable<string> cidrs)
    {
        if (path is null) return;
        var source = File.Exists(path) && !RemoveIfDamaged(path) ? path : path + ".template";
        if (!File.Exists(source)) return;
        IPNetwork[] wanted = [.. cidrs.Select(IPNetwork.Parse)];
        var subnets = new List<IPNetwork>();
        var before = File.ReadAllText(source);
        var text = Subnet().Replace(before, match =>
        {
            if (!IPNetwork.TryParse(match.Value, out var old)) return match.Value;
            subnets.Add(wanted.FirstOrDefault(n => n.BaseAddress.AddressFamily == old.BaseAddress.AddressFamily, old));
            return subnets[^1].ToString();
        });
        if (text != before || source != path)
        {
            File.WriteAllText(path + ".new", text);
            File.Move(path + ".new", path, overwrite: true);
        }
        _subnets = [.. subnets];
    }

    /// <summary>Makes the file durable, so that pods can start after a power cut even while the API server is away.</summary>
    /// <exception cref="IOException">The file was damaged, and containerd must generate it again.</exception>
    public void Sync()
    {
        if (!File.Exists(path)) return;
        if (RemoveIfDamaged(path)) throw new IOException($"{path} is not valid JSON");
        using (var file = File.OpenHandle(path)) DurableFiles.SyncData(file);
        DurableFiles.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    private static bool RemoveIfDamaged(string file)
    {
        if (CniRecords.Read(file) is not null) return false;
        File.Delete(file);
        return true;
    }

    /// <summary>containerd uses only the first configuration of the folder.</summary>
    private bool IsInUse() => new FileInfo(path!) is { Exists: true } file && file.Directory!.EnumerateFiles()
        .All(other => other.Extension is not (".conf" or ".conflist" or ".json") || string.CompareOrdinal(other.Name, file.Name) >= 0);

    [GeneratedRegex("""(?<="subnet":\s*")[^"]+""")]
    private static partial Regex Subnet();
}
