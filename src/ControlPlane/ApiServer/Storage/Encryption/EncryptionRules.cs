using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>Which providers each resource has, according to one version of the configuration file. Immutable.</summary>
internal sealed class EncryptionRules
{
    private const string Any = "*";
    private const string EventsGroup = "events.k8s.io";

    private readonly Dictionary<(string Resource, string Group), ProviderChain> _chains = [];
    private readonly Func<KmsConfiguration, KmsProvider> _kms;

    /// <param name="kms">Returns the same provider for the same settings.</param>
    /// <exception cref="ConfigurationException">The configuration has a mistake.</exception>
    public EncryptionRules(EncryptionConfiguration file, Func<KmsConfiguration, KmsProvider> kms)
    {
        _kms = kms;
        file.Expect(nameof(EncryptionConfiguration), "apiserver.config.k8s.io/v1");
        Require(file.Resources.Length > 0, "resources", "Required value: at least one resource is required");
        foreach (var (i, entry) in file.Resources.Index()) Add(entry, $"resources[{i}]");
        Plugins = [.. _chains.Values.SelectMany(c => c.Providers).OfType<KmsProvider>().Distinct()];
        RequireUnique(Plugins.Select(p => p.Prefix), "the names of kms providers");
    }

    public IReadOnlyList<KmsProvider> Plugins { get; }

    /// <summary>Both groups of events are stored as those of the core group.</summary>
    public ProviderChain For(ResourceDescriptor resource) =>
        Find(resource.Resource, resource.Group == EventsGroup ? "" : resource.Group) ?? ProviderChain.Identity;

    private ProviderChain? Find(string resource, string group) =>
        _chains.GetValueOrDefault((resource, group)) ?? _chains.GetValueOrDefault((Any, group)) ?? _chains.GetValueOrDefault((Any, Any));

    private void Add(ResourceConfiguration entry, string field)
    {
        Require(entry.Resources.Length > 0, $"{field}.resources", "Required value: at least one resource is required");
        Require(entry.Providers.Length > 0, $"{field}.providers", "Required value: at least one provider is required");
        RequireUnique(entry.Resources, $"{field}.resources");
        IEncryptionProvider?[] providers = [.. entry.Providers.SelectMany((p, i) => Providers(p, $"{field}.providers[{i}]"))];
        foreach (var (i, text) in entry.Resources.Index())
        {
            var (resource, group) = ParseResource(text, $"{field}.resources[{i}]");
            ProviderChain? earlier = _chains.GetValueOrDefault((resource, group));
            Require(earlier is not null || Find(resource, group) is null, $"{field}.resources[{i}]",
                $"resource \"{text}\" is masked by an earlier rule");
            _chains[(resource, group)] = new ProviderChain([.. earlier?.Providers ?? [], .. providers]);
        }
    }

    /// <summary>A misspelled name would leave a resource unencrypted, so only names that a custom resource could have are not
    /// checked.</summary>
    private static (string Resource, string Group) ParseResource(string text, string field)
    {
        string[] parts = text.Split('.', 2);
        var (resource, group) = (parts[0], parts.Length > 1 ? parts[1] : "");
        string invalid = $"Invalid value: \"{text}\"";
        Require(text != Any, field,
            $"{invalid}: use '*.' to encrypt all the resources from core API group or *.* to encrypt all resources");
        Require(!text.Any(char.IsUpper), field, $"{invalid}: resource name should not contain capital letters");
        Require(group != EventsGroup, field,
            $"{invalid}: these objects are stored using the 'events' API group in etcd. Use 'events' instead");
        if (text == "*.*") return (Any, Any);
        Require(!group.Contains('*'), field, $"{invalid}: encrypting the same resource across groups is not supported");
        // Kinds that are never stored, such as reviews, cannot be watched.
        ResourceType[] builtIn = [.. BuiltInResources.All.Where(r => r.Group == group && r.Verbs.Contains("watch"))];
        bool isKnown = builtIn.Length > 0
            ? resource == Any || builtIn.Any(r => r.Plural == resource)
            : group.Contains('.') && (resource == Any || (resource.Length > 0 && !resource.Contains('*')));
        Require(isKnown, field, $"{invalid}: the server does not store such a resource");
        return (resource, group);
    }

    private IEnumerable<IEncryptionProvider?> Providers(ProviderConfiguration p, string field)
    {
        Require(new object?[] { p.Aesgcm, p.Aescbc, p.Secretbox, p.Identity, p.Kms }.Count(given => given is not null) == 1, field,
            "exactly one of aesgcm, aescbc, secretbox, kms and identity is required");
        if (p.Aesgcm is { } gcm) return Keys(gcm, $"{field}.aesgcm", [16, 24, 32], (name, key) => new AesGcmProvider(name, key));
        if (p.Aescbc is { } cbc) return Keys(cbc, $"{field}.aescbc", [16, 24, 32], (name, key) => new AesCbcProvider(name, key));
        if (p.Secretbox is { } box) return Keys(box, $"{field}.secretbox", [32], (name, key) => new SecretboxProvider(name, key));
        return [p.Kms is { } kms ? Plugin(kms, $"{field}.kms") : null];
    }

    private static IEnumerable<IEncryptionProvider> Keys(KeysConfiguration settings, string field, int[] sizes,
        Func<string, byte[], IEncryptionProvider> create)
    {
        Require(settings.Keys is { Length: > 0 }, $"{field}.keys", "Required value: at least one key is required");
        RequireUnique(settings.Keys.Select(k => k.Name), $"{field}.keys");
        foreach (var (i, key) in settings.Keys.Index())
        {
            Require(key.Name.Length > 0, $"{field}.keys[{i}].name", "Required value: name is a mandatory field for a key");
            var secret = new byte[key.Secret.Length];
            Require(Convert.TryFromBase64String(key.Secret, secret, out int size), $"{field}.keys[{i}].secret",
                "Invalid value: \"REDACTED\": secrets must be base64 encoded");
            Require(sizes.Contains(size), $"{field}.keys[{i}].secret",
                $"Invalid value: \"REDACTED\": secret is not of the expected length, got {size}, expected one of [{string.Join(' ', sizes)}]");
            yield return create(key.Name, secret[..size]);
        }
    }

    private KmsProvider Plugin(KmsConfiguration settings, string field)
    {
        RequireOneOf(settings.ApiVersion, $"{field}.apiVersion", "v2");
        Require(settings.Name.Length > 0 && !settings.Name.Contains(':'), $"{field}.name", "a name without ':' is required");
        Require(settings.Endpoint.StartsWith("unix:///", StringComparison.Ordinal) && !settings.Endpoint.StartsWith("unix:///@",
                StringComparison.Ordinal) && Uri.TryCreate(settings.Endpoint, UriKind.Absolute, out _),
            $"{field}.endpoint", $"Invalid value: \"{settings.Endpoint}\": must be a socket file, such as unix:///run/kms.sock");
        Duration(settings.Timeout, $"{field}.timeout");
        return _kms(settings);
    }
}
