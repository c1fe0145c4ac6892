using System.Text;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>Resolves a container's environment: services, envFrom, env in order, later ones winning, references
/// <c>$(NAME)</c> seeing what came before.</summary>
/// <param name="readFile">Returns the value of a <c>fileKeyRef</c>, or null to leave the variable out.</param>
/// <param name="check">Sees every name and value before it is set, and may throw.</param>
public sealed class ContainerEnvironment(IReferencedObjects objects, Func<FileKeySelector, string?> readFile,
    Action<string, string>? check = null)
{
    /// <exception cref="ContainerConfigException">A referenced object or key does not exist.</exception>
    /// <exception cref="ObjectUnavailableException">A referenced object cannot be read now.</exception>
    public async Task<IReadOnlyList<KeyValuePair<string, string>>> ResolveAsync(
        Pod pod, Container container, PodFacts facts, IReadOnlyDictionary<string, string> services, CancellationToken cancellationToken)
    {
        var result = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var source in container.EnvFrom ?? []) await AddAllAsync(Set, pod, source, cancellationToken).ConfigureAwait(false);
        foreach (var variable in container.Env ?? [])
        {
            var value = variable.ValueFrom?.FileKeyRef is { } fileKey
                ? readFile(fileKey)
                : await ValueAsync(pod, container, variable, facts, Lookup, cancellationToken).ConfigureAwait(false);
            if (value is not null) Set(variable.Name, value);
        }
        foreach (var (name, value) in services.Where(service => !result.ContainsKey(service.Key))) Set(name, value);
        return [.. result];

        string? Lookup(string name) => result.TryGetValue(name, out var value) ? value : services.GetValueOrDefault(name);

        void Set(string name, string value)
        {
            check?.Invoke(name, value);
            result[name] = value;
        }
    }

    private async Task AddAllAsync(Action<string, string> set, Pod pod, EnvFromSource source, CancellationToken cancellationToken)
    {
        var prefix = source.Prefix ?? "";
        if (source.ConfigMapRef is { Name: { } configName } configRef)
        {
            var map = await objects.ConfigMapAsync(pod, configName, cancellationToken).ConfigureAwait(false);
            if (map is null && configRef.Optional != true) throw new ContainerConfigException($"configmap \"{configName}\" not found");
            foreach (var (key, value) in map?.Data ?? new Dictionary<string, string>()) set(prefix + key, value);
        }
        if (source.SecretRef is { Name: { } secretName } secretRef)
        {
            var secret = await objects.SecretAsync(pod, secretName, cancellationToken).ConfigureAwait(false);
            if (secret is null && secretRef.Optional != true) throw new ContainerConfigException($"secret \"{secretName}\" not found");
            foreach (var (key, value) in secret?.Data ?? new Dictionary<string, byte[]>())
                set(prefix + key, Encoding.UTF8.GetString(value));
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
        if (from.ConfigMapKeyRef is { } config) return await ConfigKeyAsync(pod, config, cancellationToken).ConfigureAwait(false);
        return from.SecretKeyRef is { } secret ? await SecretKeyAsync(pod, secret, cancellationToken).ConfigureAwait(false) : null;
    }

    private async Task<string?> ConfigKeyAsync(Pod pod, ConfigMapKeySelector selector, CancellationToken cancellationToken)
    {
        var map = await objects.ConfigMapAsync(pod, selector.Name ?? "", cancellationToken).ConfigureAwait(false);
        if (map?.Data?.TryGetValue(selector.Key, out var value) == true) return value;
        if (selector.Optional == true) return null;
        throw new ContainerConfigException(map is null
            ? $"configmap \"{selector.Name}\" not found"
            : $"couldn't find key {selector.Key} in ConfigMap {pod.Namespace}/{selector.Name}");
    }

    private async Task<string?> SecretKeyAsync(Pod pod, SecretKeySelector selector, CancellationToken cancellationToken)
    {
        var secret = await objects.SecretAsync(pod, selector.Name ?? "", cancellationToken).ConfigureAwait(false);
        if (secret?.Data?.TryGetValue(selector.Key, out var value) == true) return Encoding.UTF8.GetString(value);
        if (selector.Optional == true) return null;
        throw new ContainerConfigException(secret is null
            ? $"secret \"{selector.Name}\" not found"
            : $"couldn't find key {selector.Key} in Secret {pod.Namespace}/{selector.Name}");
    }
}
