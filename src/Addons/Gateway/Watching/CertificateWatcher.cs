using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Passwords;
using MiniKube.Addons.Gateway.Planning;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Addons.Gateway.Watching;

/// <summary>Watches the Secrets that are in use, each by its name, because the add-on may read no others. Not thread-safe.</summary>
internal sealed class CertificateWatcher(KubeClient client, Action changed, TimeProvider time, ILogger log) : IAsyncDisposable
{
    private readonly Dictionary<(string Namespace, string Name), SecretWatch> _watches = [];

    /// <summary>Watches exactly these Secrets from now on.</summary>
    /// <returns>Their certificates, and whether each of them has been read, or has failed repeatedly.</returns>
    public async Task<(Dictionary<(string Namespace, string Name), SecretCertificate> Certificates, bool IsComplete)> FollowAsync(
        IReadOnlyList<(string Namespace, string Name)> secrets)
    {
        foreach (var unused in _watches.Keys.Except(secrets).ToList())
        {
            _watches.Remove(unused, out var watch);
            await watch!.DisposeAsync();
        }

        foreach (var secret in secrets.Where(s => !_watches.ContainsKey(s)))
        {
            var watch = _watches[secret] = new SecretWatch($"Secret {secret.Namespace}/{secret.Name}", changed);
            var scope = new ReflectorScope(secret.Namespace, "metadata.name=" + secret.Name);
            watch.Start(new Reflector<Secret>(client.Resource<Secret>(ObjectReader.Default), scope, watch, time, log));
        }

        var isComplete = _watches.Values.All(w => w.Current is not null);
        return (_watches.ToDictionary(w => w.Key, w => w.Value.Current ?? new(null, "the Secret has not been read yet")), isComplete);
    }

    public async ValueTask DisposeAsync() => await FollowAsync([]);

    private sealed class SecretWatch(string name, Action changed) : IReflectorSink<Secret>, IAsyncDisposable
    {
        /// <summary>They take a few seconds. The first ones fail if the controller manager has not granted the Secret yet.</summary>
        private const int MaxSilentFailures = 5;

        private readonly CancellationTokenSource _stop = new();
        private int _failures;
        private Task _running = Task.CompletedTask;
        private volatile SecretCertificate? _current;

        public SecretCertificate? Current => _current;

        public void Start(Reflector<Secret> reflector) => _running = reflector.RunAsync(_stop.Token);

        public void Replace(IReadOnlyList<Secret> items, IReadOnlyCollection<string> unreadable) =>
            Set(Parse(items is [var secret, ..] ? secret : null));

        public void Apply(WatchEvent<Secret> change) => Set(Parse(change.Type == WatchEventType.Deleted ? null : change.Object));

        /// <summary>A certificate stays while the API server cannot be reached.</summary>
        public void Failed(Exception error)
        {
            if (_current is null && ++_failures > MaxSilentFailures) Set(new SecretCertificate(null, $"{name} cannot be read yet"));
        }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _stop.Dispose();
        }

        private void Set(SecretCertificate certificate)
        {
            _current = certificate;
            changed();
        }

        private SecretCertificate Parse(Secret? secret) => secret is null ? new(null, $"{name} not found") : CertificateOf(secret) with
        {
            UserFile = UserList.OfFile(secret.Data?.GetValueOrDefault("auth") ?? []),
            UserMap = UserList.OfMap(secret.Data?.AsEnumerable() ?? []),
        };

        private SecretCertificate CertificateOf(Secret secret)
        {
            try
            {
                var leaf = X509Certificate2.CreateFromPem(Text("tls.crt"), Text("tls.key"));
                X509Certificate2Collection chain = [];
                chain.ImportFromPem(Text("tls.crt"));
                chain.RemoveAt(0);
                return new(SslStreamCertificateContext.Create(leaf, chain, offline: true));
            }
            catch (Exception e) when (e is CryptographicException or ArgumentException or NotSupportedException)
            {
                return new(null, $"{name} must have a certificate in tls.crt and its RSA or ECDSA key in tls.key, both as PEM");
            }

            string Text(string key) => Encoding.ASCII.GetString(secret.Data?.GetValueOrDefault(key) ?? []);
        }
    }
}
