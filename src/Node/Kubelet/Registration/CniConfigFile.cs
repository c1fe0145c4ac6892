using System.Net;
using System.Text.RegularExpressions;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>The CNI configuration that containerd generates from the pod CIDRs. It does so only once, but a node that registers again
/// can get other CIDRs.</summary>
/// <param name="path">Null if the kubelet is not responsible for the file.</param>
public sealed partial class CniConfigFile(string? path)
{
    private volatile IPNetwork[] _former = [];
    private volatile IPNetwork[] _current = [];

    /// <summary>Whether the address is from a CIDR that has been replaced, so that other nodes do not route it here any more.</summary>
    public bool IsStale(string address) =>
        IPAddress.TryParse(address, out var ip) && _former.Any(n => n.Contains(ip)) && !_current.Any(n => n.Contains(ip));

    /// <summary>Replaces each subnet with the CIDR of its family. containerd reloads the file by itself.</summary>
    /// <returns>Whether the file has changed.</returns>
    /// <exception cref="IOException">The file cannot be read or written.</exception>
    public bool Update(IEnumerable<string> cidrs)
    {
        if (!File.Exists(path)) return false;
        IPNetwork[] wanted = [.. cidrs.Select(IPNetwork.Parse)];
        var former = new List<IPNetwork>();
        var text = Subnet().Replace(File.ReadAllText(path), match =>
        {
            if (!IPNetwork.TryParse(match.Value, out var old)) return match.Value;
            var now = wanted.FirstOrDefault(n => n.BaseAddress.AddressFamily == old.BaseAddress.AddressFamily, old);
            if (now != old) former.Add(old);
            return now.ToString();
        });
        if (former.Count == 0) return false;
        File.WriteAllText(path + ".new", text);
        File.Move(path + ".new", path, overwrite: true);
        (_current, _former) = (wanted, [.. _former, .. former]);
        return true;
    }

    [GeneratedRegex("""(?<="subnet":\s*")[^"]+""")]
    private static partial Regex Subnet();
}
