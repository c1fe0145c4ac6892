using System.Globalization;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Gives each pod with <c>hostUsers: false</c> a block of the node's IDs that no other pod has. The only record is a file in the
/// pod's folder, so a block survives restarts of the kubelet, and is released when the folder is removed after the pod's last process has
/// ended. Safe for concurrent use.</summary>
public sealed class UserNamespaces(IContainerRuntime runtime, KubeletPaths paths, HostIdRange range, Random random)
{
    private readonly Lock _gate = new();

    /// <summary>Asks the runtime every time: one that does not know user namespaces would ignore the request, and it can be replaced while
    /// the pod runs.</summary>
    /// <param name="handler">The runtime handler of the pod; empty for the default.</param>
    /// <returns>Null for a pod that has the users of the node.</returns>
    /// <exception cref="ContainerConfigException">The handler does not support user namespaces, or no block is free.</exception>
    /// <exception cref="IOException">A record cannot be read or written.</exception>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task<Cri.UserNamespace?> GetOrCreateAsync(Pod pod, string handler, CancellationToken cancellationToken)
    {
        if (pod.Spec?.HostUsers != false) return null;
        var status = await runtime.StatusAsync(cancellationToken);
        if (!status.RuntimeHandlers.Any(h => h.Name == handler && h.Features?.UserNamespaces == true))
        {
            var subject = handler.Length == 0 ? "runtime" : $"RuntimeClass handler \"{handler}\"";
            throw new ContainerConfigException($"can't set `spec.hostUsers: false`, {subject} does not support user namespaces");
        }
        var mapping = new Cri.IDMapping { ContainerId = 0, Length = HostIdRange.IdsPerPod };
        lock (_gate) mapping.HostId = Read(pod.Uid) ?? Allocate(pod.Uid);
        return new Cri.UserNamespace { Mode = Cri.NamespaceMode.Pod, Uids = { mapping }, Gids = { mapping } };
    }

    // The search starts at a random block, because the first ones of the default range usually overlap the subordinate IDs of users.
    private uint Allocate(string podUid)
    {
        Directory.CreateDirectory(paths.Pod(podUid));
        var taken = Directory.GetDirectories(paths.Pods).Select(folder => Read(Path.GetFileName(folder))).ToHashSet();
        var start = random.Next(range.Blocks);
        for (var i = 0; i < range.Blocks; i++)
        {
            var first = range.First + ((uint)((start + i) % range.Blocks) * HostIdRange.IdsPerPod);
            if (taken.Contains(first)) continue;
            PemFiles.WritePublic(paths.UserNamespace(podUid), first.ToString(CultureInfo.InvariantCulture) + "\n");
            return first;
        }
        throw new ContainerConfigException("could not find an empty slot to allocate a user namespace");
    }

    // A damaged record is an error for all new pods, because nobody knows which block its pod is using.
    private uint? Read(string podUid)
    {
        var file = paths.UserNamespace(podUid);
        try
        {
            return uint.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out var first)
                && first > 0 && first % HostIdRange.IdsPerPod == 0
                    ? first
                    : throw new IOException($"invalid user namespace mappings file {file}");
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
