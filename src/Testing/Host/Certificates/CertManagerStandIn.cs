using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Host.Journal;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>Decides when a cluster gets the stand-in for cert-manager. It is off until something needs it, because its definitions would
/// conflict with the real ones, and operators look for them to decide what to do. <c>POST /testing/cert-manager</c> enables it unless
/// somebody else has defined the kinds.</summary>
internal sealed class CertManagerStandIn(KubeClient admin, ILoggerFactory logs)
{
    private const string Advice = "The manifest expects cert-manager, which this cluster does not have; for a stand-in, "
        + "run `mk up --simulated --cert-manager` and apply the manifest again";

    private StorageParts _storage = null!;
    private CertificateController _controller = null!;

    /// <summary>Whether the cluster is one of <c>mk up</c>, so that messages can name its option.</summary>
    public bool IsStandalone { get; set; }

    private bool NeedsOption => IsStandalone && _storage.Served.Current.Find(Definitions.Group, "v1", "certificates") is null;

    /// <summary>To be called before all other methods.</summary>
    public void AddTo(TestingApi api, RequestJournal journal)
    {
        _storage = api.Server.Storage;
        var stopping = api.Server.Services.GetRequiredService<ServerLifetime>().Draining;
        _controller = new CertificateController(_storage, admin, journal, logs.CreateLogger("cert-manager"), stopping);
        if (IsStandalone) api.InsertBefore("verb", Stage.Of("advice about cert-manager", Advise));
        api.Map("POST", "cert-manager", async (exchange, _) =>
        {
            if (!await Definitions.AreForeignAsync(_storage, exchange.Http.RequestAborted)) await EnableAsync(exchange.Http.RequestAborted);
            return new JsonObject();
        });
    }

    /// <summary>Defines the kinds that are missing, and starts the controller.</summary>
    public async Task EnableAsync(CancellationToken cancellationToken)
    {
        await Definitions.EnsureAsync(_storage, admin, cancellationToken);
        _controller.Start(issues: true);
    }

    /// <inheritdoc cref="CertificateController.SettleAsync"/>
    public Task SettleAsync(CancellationToken cancellationToken) => _controller.SettleAsync(cancellationToken);

    /// <summary>Starts what a local program with these Secrets needs, and waits until they are issued and injected.</summary>
    /// <returns>Why one of them is missing, if cert-manager has to do with it.</returns>
    public async Task<string?> ProvideAsync(string ns, IReadOnlyCollection<string> secretNames, CancellationToken cancellationToken)
    {
        var view = await ClusterView.ReadAsync(_storage, cancellationToken);
        var injections = Injection.In(view).ToList();
        var issues = secretNames.Any(name =>
            view.CertificateOf(ns, name) is { IsTaken: false } && !CertificateSecret.IsFilledByHand(view.Secret(ns, name)));
        if (!issues && injections.Count == 0) return null;

        _controller.Start(issues);
        await SettleAsync(cancellationToken);
        view = await ClusterView.ReadAsync(_storage, cancellationToken);
        var missing = secretNames.Where(name => view.Secret(ns, name) is null).ToList();
        if (missing.Select(name => view.CertificateOf(ns, name)).FirstOrDefault(c => c?.IsReady() == false) is { Ready: { } ready } waiting)
            return $"Certificate \"{waiting.Metadata.Name}\" is not ready: {ready.Message}";
        return missing.Count > 0 && NeedsOption && injections.Exists(target => target.NamesCertificate) ? Advice : null;
    }

    /// <summary>kubectl refuses a Certificate without sending it, so the warning goes with the objects that refer to one.</summary>
    private void Advise(Exchange exchange)
    {
        if (exchange.Body.Length > 0 && Injection.Resources.Contains((exchange.Info.Group, exchange.Info.ResourceName)) && NeedsOption
            && Injection.NamesCertificateIn(exchange.Body))
            exchange.Context?.AddWarning(Advice);
    }
}
