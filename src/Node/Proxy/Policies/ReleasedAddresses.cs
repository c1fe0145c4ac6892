namespace MiniKube.Node.Proxy.Policies;

/// <summary>Finds the addresses that the pods of a node have given up. Tracked flows pass all policies, so the kernel has to forget those
/// of an address before another pod gets it.</summary>
public sealed class ReleasedAddresses(string nodeName)
{
    private HashSet<(string Pod, string Address)>? _held;

    /// <returns>The arguments of <c>conntrack</c> for the addresses that have been released since the last call. It is not known
    /// which were released before the first call, so that one forgets all UDP flows.</returns>
    public IReadOnlyList<string[]> Update(IEnumerable<PolicyPod> pods)
    {
        var before = _held;
        _held = [.. pods.Where(p => p.NodeName == nodeName).Select(p => (p.Metadata.Uid ?? "", p.Ip!))];
        if (before is null) return [["-D", "-p", "udp", "-f", "ipv4"], ["-D", "-p", "udp", "-f", "ipv6"]];
        return [.. before.Except(_held).SelectMany(p => (string[][])[["-D", "--orig-src", p.Address], ["-D", "--reply-src", p.Address]])];
    }
}
