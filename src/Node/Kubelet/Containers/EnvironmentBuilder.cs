using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Resolves the <see cref="ContainerEnvironment"/> with the files of this node, and limits its size.</summary>
public sealed class EnvironmentBuilder(IReferencedObjects objects)
{
    /// <summary>Linux gives a process no more, three quarters of 8 MiB, for its arguments and environment.</summary>
    public const int MaxSize = 6 * 1024 * 1024;

    /// <summary>Limits the work of building a pod's environments, which a guard may then refuse.</summary>
    private const int MaxPodSize = 4 * MaxSize;

    public static readonly Limit Size = new("container-environment", MaxSize, "bytes")
    {
        Amount = "24 MiB divided by the pod's containers, and at most 6 MiB",
        Rule = "The environment of a container, with 64 bytes more for each variable; and separately its command, and its arguments. "
            + "Above it, the container does not start.",
        InKubernetes = "Only the kernel's limit applies, which is at most 6 MiB.",
    };

    /// <summary>What a variable takes in addition to its name and value.</summary>
    private const int VariableOverhead = 64;

    /// <summary>The maximum size of the environment of a container, and of its command and its arguments. Adding ephemeral containers
    /// does not lower the limit, because that could prevent the other containers from restarting.</summary>
    public static int SizeLimit(Pod pod, Container container)
    {
        var ephemeral = pod.Spec?.EphemeralContainers ?? [];
        var containers = (pod.Spec?.Containers?.Count ?? 0) + (pod.Spec?.InitContainers?.Count ?? 0)
            + (ephemeral.Any(c => c.Name == container.Name) ? ephemeral.Count : 0);
        return Math.Min(MaxSize, MaxPodSize / Math.Max(1, containers));
    }

    public static int SizeOf(string name, string value) => name.Length + value.Length + VariableOverhead;

    /// <exception cref="ContainerConfigException">A referenced object or key does not exist.</exception>
    /// <exception cref="ObjectUnavailableException">A referenced object cannot be read now.</exception>
    public Task<IReadOnlyList<KeyValuePair<string, string>>> BuildAsync(
        Pod pod, Container container, PodFacts facts, IReadOnlyDictionary<string, string> services, CancellationToken cancellationToken)
    {
        var (limit, size) = (SizeLimit(pod, container), 0L);
        var files = new EnvFiles(volume => facts.EmptyDirOf(volume));
        return new ContainerEnvironment(objects, files.ValueOf, Count).ResolveAsync(pod, container, facts, services, cancellationToken);

        // Replaced values count as well, because a pod can refer to the same ConfigMap thousands of times.
        void Count(string name, string value)
        {
            size += SizeOf(name, value);
            if (size > limit) throw new ContainerConfigException(Size.Refuse($"the container's environment is larger than {limit} bytes"));
        }
    }
}
