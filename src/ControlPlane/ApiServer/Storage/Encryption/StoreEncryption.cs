using System.Collections.Concurrent;
using System.Security.Cryptography;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Metrics;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>Encrypts values on their way to the store and decrypts them on their way back, in the format of Kubernetes. Without a
/// configuration values are stored as they are, and encrypted ones cannot be read. Thread-safe.</summary>
public sealed class StoreEncryption : IDisposable
{
    private readonly ConcurrentDictionary<KmsConfiguration, KmsProvider> _plugins = new();
    private readonly Instruments _instruments;
    private readonly Func<EncryptionRules>? _rules;
    private readonly Counter _operations;

    /// <exception cref="ConfigurationException">The file cannot be read, or has a mistake.</exception>
    public StoreEncryption(EncryptionOptions options, Instruments instruments)
    {
        _instruments = instruments;
        _operations = instruments.Metrics.Counter("apiserver_storage_transformation_operations_total",
            "Total number of encryptions (to_storage) and decryptions (from_storage).", "resource", "status", "transformation_type",
            "transformer_prefix");
        ConfigurationFile.Require(options.ConfigFile.Length > 0 || !options.AutomaticReload,
            "--encryption-provider-config-automatic-reload",
            "must be set with --encryption-provider-config");
        if (options.AutomaticReload)
        {
            var file = new ReloadingConfiguration<EncryptionRules>("encryption", options.ConfigFile, () => Load(options), instruments);
            _rules = () => file.Current;
        }
        else if (options.ConfigFile.Length > 0)
        {
            EncryptionRules rules = Load(options);
            _rules = () => rules;
        }
    }

    public bool IsConfigured => _rules is not null;

    /// <summary>Whether keys may have to be fetched.</summary>
    public bool HasPlugins => !_plugins.IsEmpty;

    /// <summary>Whether the configuration names the resource.</summary>
    public bool Covers(ResourceDescriptor resource) => Chain(resource) != ProviderChain.Identity;

    /// <summary>What <see cref="Plaintext.Key"/> is for a value that is written now.</summary>
    public string CurrentKey(ResourceDescriptor resource) => Chain(resource).CurrentKey;

    /// <param name="path">The key of the value in the store.</param>
    /// <exception cref="StatusException">503: there is no key.</exception>
    public async ValueTask<byte[]> EncryptAsync(ResourceDescriptor resource, string path, byte[] plain, CancellationToken cancellationToken)
    {
        ProviderChain chain = Chain(resource);
        if (chain == ProviderChain.Identity) return plain;
        string prefix = chain.Providers[0]?.Prefix ?? "identity";
        try
        {
            byte[] value = await chain.EncryptAsync(plain, path, cancellationToken);
            _operations.With(resource.QualifiedResource, "OK", "to_storage", prefix).Increment();
            return value;
        }
        catch (CryptographicException e)
        {
            _operations.With(resource.QualifiedResource, "Unknown", "to_storage", prefix).Increment();
            throw ApiErrors.ServiceUnavailable($"the object cannot be encrypted: {e.Message}", e);
        }
    }

    /// <summary>Asks KMS plugins for the keys of the values, if they are not known yet. To be awaited before <see cref="Decrypt"/>. Never
    /// fails, and takes no longer than the plugins' timeout.</summary>
    public Task FetchKeysAsync(ResourceDescriptor resource, IEnumerable<KeyValue> values)
    {
        if (!HasPlugins) return Task.CompletedTask;
        ProviderChain chain = Chain(resource);
        return Task.WhenAll(values.Select(kv => chain.FetchKeyAsync(kv.Value.Span)));
    }

    /// <exception cref="CryptographicException">The value cannot be decrypted. The message contains no part of it.</exception>
    public Plaintext Decrypt(ResourceDescriptor resource, KeyValue stored)
    {
        ProviderChain chain = Chain(resource);
        if (chain == ProviderChain.Identity && !ProviderChain.IsEncrypted(stored.Value.Span)) return new Plaintext(stored.Value.Memory, "");
        string status = "Unknown";
        try
        {
            Plaintext plain = chain.Decrypt(stored.Value.Memory, stored.Key.Span);
            status = "OK";
            return plain;
        }
        finally
        {
            _operations.With(resource.QualifiedResource, status, "from_storage", chain.PrefixOf(stored.Value.Span)).Increment();
        }
    }

    /// <summary>Reloads the file if it has changed, and follows changes of the plugins' keys.</summary>
    /// <returns>Null, or why a KMS plugin cannot be used.</returns>
    public async ValueTask<string?> CheckAsync(CancellationToken cancellationToken) =>
        (await Task.WhenAll((_rules?.Invoke().Plugins ?? []).Select(p => p.CheckAsync(cancellationToken))))
            .FirstOrDefault(e => e is not null);

    public void Dispose()
    {
        foreach (KmsProvider plugin in _plugins.Values) plugin.Dispose();
    }

    private ProviderChain Chain(ResourceDescriptor resource) => _rules?.Invoke().For(resource) ?? ProviderChain.Identity;

    /// <summary>Plugins keep their connections and their keys when the file is reloaded.</summary>
    private EncryptionRules Load(EncryptionOptions options) => ConfigurationFile.Load(EncryptionOptions.FileFlag, options.ConfigFile,
        EncryptionJson.Default.EncryptionConfiguration, file =>
        new EncryptionRules(file, settings => _plugins.GetOrAdd(settings, Connect)));

    private KmsProvider Connect(KmsConfiguration settings) =>
        new(settings.Name, new KmsPlugin(settings.Endpoint, ConfigurationFile.Duration(settings.Timeout, "timeout")), _instruments.Time);
}
