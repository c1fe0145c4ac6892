using System.Text;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>The files in /etc that the node gives to the containers of a pod. Containers can write to them, so they are in the pod's
/// folder, where their size counts as disk space that the pod uses.</summary>
public sealed class SystemFiles(KubeletPaths paths, NodeEnvironment node)
{
    private const string Hosts = "/etc/hosts";

    /// <summary>The names of all files.</summary>
    public static IReadOnlyList<string> Names { get; } = ["hosts", "hostname", "resolv.conf"];

    /// <summary>Writes the files, except for those that a volume of the container replaces. Containers can change the name and the resolver
    /// for each other, as some VPNs do: these stay as they are when a container starts again.</summary>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public IReadOnlyList<Cri.Mount> Write(StartContext context, Container container)
    {
        var mounts = new List<Cri.Mount>();
        foreach (var (path, text) in Texts(context).Where(t => container.VolumeMounts?.Any(m => m.MountPath == t.Path) != true))
        {
            var file = paths.SystemFile(context.Pod.Uid, Path.GetFileName(path));
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            if (path == Hosts || IsLost(file, text)) Write(file, text);
            var isReadOnly = path != Hosts && container.SecurityContext?.ReadOnlyRootFilesystem == true;
            mounts.Add(new Cri.Mount { ContainerPath = path, HostPath = file, Readonly = isReadOnly, SelinuxRelabel = true });
        }
        return mounts;
    }

    /// <summary>A power cut can leave a file empty, cut off within a line, or filled with zeros.</summary>
    private static bool IsLost(string file, string text) => RegularFiles.ReadEnd(file) is { } found
        ? found.StartsWith('\0') || (!found.EndsWith('\n') && text.StartsWith(found, StringComparison.Ordinal))
        : !File.Exists(file);

    private static void Write(string path, string text)
    {
        using var file = File.Exists(path) ? FolderCalls.OpenWithoutWaiting(path, FileAccess.Write) : File.Create(path);
        file.Write(Encoding.UTF8.GetBytes(text));
    }

    /// <summary>The contents of a resolv.conf; empty for no configuration.</summary>
    public static string ResolverText(Cri.DNSConfig? resolver)
    {
        var text = new StringBuilder();
        if (resolver?.Searches.Count > 0) text.Append("search ").AppendJoin(' ', resolver.Searches).Append('\n');
        foreach (var server in resolver?.Servers ?? []) text.Append("nameserver ").Append(server).Append('\n');
        if (resolver?.Options.Count > 0) text.Append("options ").AppendJoin(' ', resolver.Options).Append('\n');
        return text.ToString();
    }

    // A pod on the node's network has the name and the resolver of the node, which the runtime provides.
    private IEnumerable<(string Path, string Text)> Texts(StartContext context)
    {
        var (pod, domain) = (context.Pod, node.Sandbox.ClusterDomain);
        if (pod.Spec?.HostNetwork == true)
        {
            var nodeHosts = File.Exists(node.HostsFile) ? File.ReadAllText(node.HostsFile) : "";
            yield return (Hosts, HostsFile.ForHostNetwork(pod, nodeHosts, node.NodeName, node.Addresses));
            yield break;
        }

        yield return (Hosts, HostsFile.ForPod(pod, context.PodAddresses, domain));
        yield return ("/etc/hostname", context.Sandbox.Hostname + "\n");
        var resolver = ResolverText(context.Sandbox.DnsConfig);
        if (resolver.Length > 0 || DnsPodResolvers.Includes(pod)) yield return ("/etc/resolv.conf", resolver);
    }
}
