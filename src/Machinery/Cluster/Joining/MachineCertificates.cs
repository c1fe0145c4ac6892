using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>Keeps the certificates of one machine valid. On the control plane it has the keys of the authorities, and issues them itself,
/// also when they have expired while it was off. A worker asks the cluster.</summary>
public sealed class MachineCertificates(LocalCluster cluster)
{
    private readonly MachineSpec _machine = cluster.Spec.RequireMachine();
    private readonly ClusterPaths _paths = cluster.Paths;
    private readonly TimeProvider _time = cluster.Time;

    /// <summary>Whether a certificate has less than a third of its lifetime left. One that ends with its authority cannot be extended.
    /// </summary>
    public bool IsDue()
    {
        using var authority = X509Certificate2.CreateFromPem(File.ReadAllText(_paths.PkiFile("ca.crt")));
        var now = _time.GetUtcNow().UtcDateTime;
        return CertificateInventory.Read(_paths).Any(c => c.Authority is not null && c.Expires < authority.NotAfter.ToUniversalTime()
            && (now < c.Issued || c.Expires - now < (c.Expires - c.Issued) / 3));
    }

    /// <summary>For the control plane: issues what is missing or due, and what lacks a name of <see cref="MachineSpec.TlsSans"/>.</summary>
    /// <returns>How many certificates were issued.</returns>
    public async Task<int> EnsureAsync(CancellationToken cancellationToken)
    {
        using var _ = await FileLock.TakeAsync(Path.Combine(_paths.Run, "certificates.lock"), _time, cancellationToken)
            .ConfigureAwait(false);
        var (pki, plan) = (new ClusterPki(_paths, _time), cluster.Plan.Certificates);
        var issued = pki.Ensure(plan);
        if (IsDue() || !HasAllNames(plan)) issued = pki.Renew(plan);
        var (file, settings) = (_paths.PkiFile(ClusterKeys.SettingsFile), ClusterSettings.Of(cluster.Spec, _paths).ToJson());
        if (RegularFiles.ReadEnd(file) != settings) PemFiles.WritePrivate(file, settings);
        ClusterKeys.EnsureSealed(_paths);
        return issued;
    }

    /// <summary>For the control plane: saves further names for the API server, and issues its certificate with them.</summary>
    public Task AddNamesAsync(IEnumerable<string> names, CancellationToken cancellationToken)
    {
        var changed = cluster.With(cluster.Spec.On(_machine with { TlsSans = [.. _machine.TlsSans.Union(names)] }));
        changed.Spec.Save(_paths);
        return new MachineCertificates(changed).EnsureAsync(cancellationToken);
    }

    /// <summary>Renews what is due.</summary>
    /// <param name="node">A client with the node's identity.</param>
    /// <returns>Whether anything was.</returns>
    public async Task<bool> RenewDueAsync(KubeClient node, CancellationToken cancellationToken)
    {
        if (_machine.IsControlPlane) return await EnsureAsync(cancellationToken).ConfigureAwait(false) > 0;
        if (IsWorkerIntact() && !IsDue()) return false;
        RequireClock();
        await new NodeCredentials(_machine, _paths, _time).RenewAsync(node, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>For a worker: replaces damaged files with the help of the node's identity. The balancer need not run.</summary>
    /// <exception cref="ClusterException">The identity is damaged too, or no API server responds.</exception>
    internal async Task RepairWorkerAsync(CancellationToken cancellationToken)
    {
        var identity = _paths.Kubeconfig($"kubelet-{_machine.Name}");
        if (!CredentialChecks.IsKubeconfig(identity))
            throw new ClusterException($"{identity} is damaged, so the cluster does not know this machine; run `mk reset`, which keeps "
                + $"the volumes, then `mk leave {_machine.Name}` on the control plane, and join again");
        var config = KubeConfigFile.Load(identity);
        if (!PemEncoding.TryFind(RegularFiles.ReadEnd(_paths.PkiFile("ca.crt")), out _))
            PemFiles.WritePublic(_paths.PkiFile("ca.crt"), config.CertificateAuthority!.Read());
        RequireClock();
        foreach (var server in ControlPlaneList.Load(_paths).Machines.Select(m => m.Address).TakeWhile(_ => !IsWorkerIntact()))
        {
            await using var node =
                KubeClient.FromConfig(config with { Server = new Uri($"https://{server}:{ClusterNetwork.LoadBalancerPort}") });
            await new NodeCredentials(_machine, _paths, _time).RenewAsync(node, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!IsWorkerIntact())
            throw new ClusterException($"the certificate of the kubelet or the proxy in {_paths.Root} is damaged, and the cluster has not "
                + "signed a new one; run `mk up` when its control plane responds");
    }

    private bool IsWorkerIntact() => CredentialChecks.IsKubeconfig(_paths.Kubeconfig($"proxy-{_machine.Name}"))
        && CredentialChecks.IsPair(_paths.PkiFile($"kubelet-{_machine.Name}.crt"), _paths.PkiFile($"kubelet-{_machine.Name}.key"));

    private void RequireClock()
    {
        using var authority = X509Certificate2.CreateFromPem(File.ReadAllText(_paths.PkiFile("ca.crt")));
        CredentialChecks.RequireClock(authority, _time);
    }

    /// <summary>The kubelet's certificate is issued last, so it also shows whether a renewal for a new address has ended.</summary>
    private bool HasAllNames(PkiPlan plan) =>
        HasNames("apiserver.crt", plan.ApiServerNames) && HasNames($"kubelet-{_machine.Name}.crt", [_machine.Address]);

    private bool HasNames(string file, IEnumerable<string> wanted)
    {
        using var server = X509Certificate2.CreateFromPem(File.ReadAllText(_paths.PkiFile(file)));
        var names = server.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(e => e.EnumerateDnsNames().Concat(e.EnumerateIPAddresses().Select(a => a.ToString())));
        return !wanted.Except(names).Any();
    }
}
