using System.Text;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Resolves a container's environment: services, envFrom, env in order, later ones winning, references
/// <c>$(NAME)</c> seeing what came before.</summary>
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
    public async Task<IReadOnlyList<KeyValuePair<string, string>>> BuildAsync(
        Pod pod, Container container, PodFacts facts, IReadOnlyDictionary<string, string> services, CancellationToken cancellationToken)
    {
        var result = new OrderedEnvironment(SizeLimit(pod, container));
        foreach (var source in container.EnvFrom ?? []) await AddAllAsync(result, pod, source, cancellationToken);
        var files = new EnvFiles(volume => facts.EmptyDirOf(volume));
        foreach (var variable in container.Env ?? [])
        {
            var value = variable.ValueFrom?.FileKeyRef is { } fileKey
                ? files.ValueOf(fileKey)
                : await ValueAsync(pod, container, variable, facts, name => result.Get(name) ?? services.GetValueOrDefault(name),
                    cancellationToken);
            if (value is not null) result.Set(variable.Name, value);
        }
        foreach (var (name, value) in services) result.SetDefault(name, value);
        return result.ToList();
    }

    private async Task AddAllAsync(OrderedEnvironment result, Pod pod, EnvFromSource source, CancellationToken cancellationToken)
    {
        var prefix = source.Prefix ?? "";
        if (source.ConfigMapRef is { Name: { } configName } configRef)
        {
            var map = await objects.ConfigMapAsync(pod, configName, cancellationToken);
            if (map is null && configRef.Optional != true) throw new ContainerConfigException($"configmap \"{configName}\" not found");
            foreach (var (key, value) in map?.Data ?? new Dictionary<string, string>()) result.Set(prefix + key, value);
        }
        if (source.SecretRef is { Name: { } secretName } secretRef)
        {
            var secret = await objects.SecretAsync(pod, secretName, cancellationToken);
            if (secret is null && secretRef.Optional != true) throw new ContainerConfigException($"secret \"{secretName}\" not found");
            foreach (var (key, value) in secret?.Data ?? new Dictionary<string, byte[]>())
                result.Set(prefix + key, Encoding.UTF8.GetString(value));
        }
    }

    private async Task<string?> ValueAsync(
        Pod pod, Container container, EnvVar variable, PodFacts facts, Func<string, string?> lookup, CancellationToken cancellationToken)
    {
        if (variable.ValueFrom is not { } from) return VariableExpansion.Expand(variable.Value ?? "", lookup);
        if (from.FieldRef is { } field)
            return FieldPaths.Field(pod, field.FieldPath, facts.PodAddresses, facts.HostAddresses)
                ?? throw new ContainerConfigException($"unsupported fieldPath: {field.FieldPath}");
        if (from.ResourceFieldRef is { } resource)
            return FieldPaths.Resource(pod, resource.ContainerName is { Length: > 0 } n ? n : container.Name, resource, facts.Allocatable)
                ?? throw new ContainerConfigException($"unsupported container resource : {resource.Resource}");
        if (from.ConfigMapKeyRef is { } config) return await ConfigKeyAsync(pod, config, cancellationToken);
        return from.SecretKeyRef is { } secret ? await SecretKeyAsync(pod, secret, cancellationToken) : null;
    }

    private async Task<string?> ConfigKeyAsync(Pod pod, ConfigMapKeySelector selector, CancellationToken cancellationToken)
    {
        var map = await objects.ConfigMapAsync(pod, selector.Name ?? "", cancellationToken);
        if (map?.Data?.TryGetValue(selector.Key, out var value) == true) return value;
        if (map?.BinaryData?.TryGetValue(selector.Key, out var bytes) == true) return Encoding.UTF8.GetString(bytes);
        if (selector.Optional == true) return null;
        throw new ContainerConfigException(map is null
            ? $"configmap \"{selector.Name}\" not found"
            : $"couldn't find key {selector.Key} in ConfigMap {pod.Namespace}/{selector.Name}");
    }

    private async Task<string?> SecretKeyAsync(Pod pod, SecretKeySelector selector, CancellationToken cancellationToken)
    {
        var secret = await objects.SecretAsync(pod, selector.Name ?? "", cancellationToken);
        if (secret?.Data?.TryGetValue(selector.Key, out var value) == true) return Encoding.UTF8.GetString(value);
        if (selector.Optional == true) return null;
        throw new ContainerConfigException(secret is null
            ? $"secret \"{selector.Name}\" not found"
            : $"couldn't find key {selector.Key} in Secret {pod.Namespace}/{selector.Name}");
    }

    private sealed class OrderedEnvironment(int limit)
    {
        private readonly List<string> _order = [];
        private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);
        private long _size;

        public string? Get(string name) => _values.GetValueOrDefault(name);

        public void Set(string name, string value)
        {
            if (!_values.ContainsKey(name)) _order.Add(name);

            // Replaced values count as well, because a pod can refer to the same ConfigMap thousands of times.
            _size += SizeOf(name, value);
            if (_size > limit)
                throw new ContainerConfigException(Size.Refuse($"the container's environment is larger than {limit} bytes"));
            _values[name] = value;
        }

        public void SetDefault(string name, string value)
        {
            if (!_values.ContainsKey(name)) Set(name, value);
        }

        public IReadOnlyList<KeyValuePair<string, string>> ToList() => [.. _order.Select(n => KeyValuePair.Create(n, _values[n]))];
    }
}
