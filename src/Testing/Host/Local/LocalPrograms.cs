using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.ControlPlane.ApiServer.Authorization.Nodes;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Host.Certificates;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Local;

/// <summary>Lets programs on this machine take the place of pods. <c>POST /testing/local</c> opens a session, which lasts as long as the
/// request. <c>PUT /testing/local/ID</c> says whether the program is ready, and <c>DELETE</c> returns when the place is free.
/// <c>POST /testing/local-calls/ID</c> says where a lookup or a connection of the program leads, and <c>GET</c> returns the ports of the
/// answers that nobody has called.</summary>
internal sealed class LocalPrograms(ClusterPaths paths, Uri apiServer, SimulatorControl simulator, CertManagerStandIn certManager)
{
    private const string DefaultAccount = "default";

    private readonly LocalSessions _sessions = new(simulator.Rules);

    /// <summary>Whether the cluster runs the controller with a given name.</summary>
    public Func<string, bool> RunsController { get; set; } = _ => false;

    public IPodNetwork Network(StorageParts storage) =>
        new SimulatedNetwork(new CachedObjects(storage.Reader), _sessions, simulator);

    public void AddTo(TestingApi api)
    {
        api.Map("POST", "local", async (exchange, _) =>
        {
            await ServeAsync(exchange.Http, api.Server, api.Json);
            return new JsonObject();
        });
        api.Map("PUT", "local", async (exchange, id) =>
        {
            var readiness = await api.Json.ReadAsync<ReadinessRequest>(exchange.Http);
            _sessions.SetReady(id, readiness.Ready);
            return readiness;
        });
        api.Map("POST", "local-calls", async (exchange, id) =>
        {
            var (call, answers) = (await api.Json.ReadAsync<CallRequest>(exchange.Http), _sessions.Get(id).Answers);
            var map = await new CachedObjects(api.Server.Storage.Reader).CallMapAsync(exchange.Http.RequestAborted);
            if (!IPAddress.TryParse(call.Address, out var address))
                return map.Resolve(call.Name ?? throw ApiErrors.BadRequest("a call needs a name or an address"), answers);
            var route = map.Route(address, call.Port, answers, _sessions.All, apiServer.Port);
            if (route is { Called: not null, Port: { } port }) answers.RecordCall(port);
            return route;
        });
        api.Map("GET", "local-calls", (_, id) => Task.FromResult<object>(new ItemList<int>(_sessions.Get(id).Answers.Uncalled)));
        api.Map("DELETE", "local", (_, id) =>
        {
            _sessions.Remove(id);
            return Task.FromResult<object>(new JsonObject());
        });
    }

    private async Task ServeAsync(HttpContext http, ServerParts server, TestingJson json)
    {
        var request = await json.ReadAsync<LocalRequest>(http);
        var issuer = server.Services.GetService<TokenIssuer>()
            ?? throw ApiErrors.BadRequest("this server has no key to sign service account tokens with");
        using var end = CancellationTokenSource.CreateLinkedTokenSource(RequestDeadline.Disconnected(http),
            server.Services.GetRequiredService<ServerLifetime>().Draining);
        await server.Storage.Served.CatchUpAsync(end.Token);
        var objects = new CachedObjects(server.Storage.Reader);
        var workload = WorkloadChoice.Choose(await objects.WorkloadsAsync(WorkloadKind.All, end.Token), request);
        var session = new LocalSession(workload, WorkloadChoice.ContainerOf(workload, request).Name, request.Socket, end.Token)
        {
            Answers = new(request.Answers ?? []),
        };
        var sources = new PodSources(objects, issuer, await File.ReadAllTextAsync(paths.PkiFile("ca.crt"), end.Token));
        var stream = new SessionStream(session, server.Storage, http.Response, json)
        {
            ExpectsPod = workload.WantsPods && workload.Kind.Controllers.All(RunsController)
                && (workload.Kind != WorkloadKind.DaemonSet || simulator.Nodes > 0),
            ProvideSecrets = ProvideSecretsAsync,
        };
        _sessions.Add(session, end);
        try
        {
            await EnsureDefaultAccountAsync(workload.Template, server, end.Token);
            await stream.RunAsync(sources, apiServer, end.Token);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // This is how every session ends.
        }
        finally
        {
            _sessions.Remove(session.Id);
        }
    }

    private Task<string?> ProvideSecretsAsync(Pod pod, CancellationToken cancellationToken) => certManager.ProvideAsync(pod.Namespace,
        [.. PodReferences.Of(pod).Where(r => r.Resource == "secrets").Select(r => r.Name)], cancellationToken);

    /// <summary>A token is valid only while its account exists, and no manifest brings the default one.</summary>
    private async Task EnsureDefaultAccountAsync(Pod pod, ServerParts server, CancellationToken cancellationToken)
    {
        if (ServiceAccountPlugin.AccountOf(pod.Spec!) != DefaultAccount || RunsController("serviceaccount-controller")) return;
        var metadata = new ObjectMeta { Namespace = pod.Namespace, Name = DefaultAccount };
        var account = ApiObject.Of(new ServiceAccount { ApiVersion = "v1", Kind = "ServiceAccount", Metadata = metadata });
        try
        {
            await server.Services.GetRequiredService<IObjectWriter>()
                .CreateAsync(null, server.Storage.Reader.Resource("", "serviceaccounts"), account, cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // The user or an earlier session has created it.
        }
    }
}
