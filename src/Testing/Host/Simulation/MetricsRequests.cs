using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Metrics;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Api;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>Serves <c>metrics.k8s.io/v1beta1</c> from the moment at which a rule or a pod declares a usage. It has no APIService, so it
/// adds nothing to the state of the cluster, and a user's own APIService or custom resources take its place.</summary>
internal sealed class MetricsRequests(SimulatorControl control, ServerParts server)
{
    private const string Group = "metrics.k8s.io", Version = "v1beta1";
    private const string Remedy =
        $"a simulated pod has metrics while it runs, if a pod rule or an annotation such as {SimulatorKeys.Prefix}cpu=100m declares them";

    private static readonly ResourceType Nodes = TypeOf("nodes", nameof(NodeMetrics), isNamespaced: false);
    private static readonly ResourceType Pods = TypeOf("pods", nameof(PodMetrics), isNamespaced: true);
    private static readonly ResourceType[] Types = [Nodes, Pods];

    private readonly AggregatedApis _apis = server.Services.GetRequiredService<AggregatedApis>();

    public void AddTo(TestingApi api)
    {
        control.UsageDeclared += (_, _) => _apis.Embedded = Types;
        api.InsertBefore("context", new Stage("simulated metrics", (e, next) => IsOurs(e) ? AnswerAsync(e) : next(e)));
    }

    private static ResourceType TypeOf(string plural, string kind, bool isNamespaced) => new()
    {
        Group = Group,
        Version = Version,
        Kind = kind,
        Plural = plural,
        Singular = "",
        Namespaced = isNamespaced,
        Verbs = ["get", "list"],
    };

    private bool IsOurs(Exchange exchange) => exchange is { Info: { Group: Group, Version: Version, Subresource: "" }, Aggregated: null }
        && (_apis.Embedded.Count > 0 || control.Nodes > 0)
        && server.Storage.Served.Current.Types.All(type => type.ApiVersion != NodeMetrics.ApiVersion);

    private async Task AnswerAsync(Exchange exchange)
    {
        var (http, info) = (exchange.Http, exchange.Info);
        if (_apis.Embedded.Count == 0) throw WithRemedy(ApiErrors.PathNotFound());
        var type = info switch
        {
            { ResourceName: "nodes", InNamespace: false } => Nodes,
            { ResourceName: "pods" } when info.InNamespace || info.Name.Length == 0 => Pods,
            _ => throw ApiErrors.PathNotFound(),
        };
        if (!type.Can(exchange.Verb)) throw ApiErrors.MethodNotSupported(type.GroupResource, exchange.Verb);
        var format = AcceptHeader.Negotiate(http.Request.Headers.Accept, pretty: false, forms: false) ?? default;
        var items = (await MeasureAsync(exchange, type)).OfType<ApiRecord>().Select(ApiJson.ToDocument).ToArray();
        var body = exchange.Verb == "list"
            ? new JsonObject { ["metadata"] = new JsonObject(), ["items"] = new JsonArray([.. items]) }
            : items.FirstOrDefault() ?? throw WithRemedy(ApiErrors.NotFound(type.GroupResource, info.Name));
        body.Insert(0, "apiVersion", type.ApiVersion);
        body.Insert(0, "kind", exchange.Verb == "list" ? type.ListKind : type.Kind);
        await BodyWriter.WriteAsync(http, StatusCodes.Status200OK, format, Encoding.UTF8.GetBytes(body.ToJsonString()));
    }

    private async Task<IEnumerable<ApiRecord?>> MeasureAsync(Exchange exchange, ResourceType type)
    {
        var (objects, usage) = (server.Storage.Reader, new SimulatedUsage(control, TimeProvider.System.GetUtcNow()));
        var selected = await SelectAsync(exchange, objects.Resource("", type.Plural));
        if (type == Pods) return selected.Select(pod => usage.OfPod(pod.As<Pod>()));
        var pods = (await objects.FreshSnapshotAsync(objects.Resource("", "pods"), exchange.Http.RequestAborted)).Readable.Range()
            .Select(pod => pod.As<Pod>()).ToLookup(pod => pod.Spec?.NodeName ?? "", StringComparer.Ordinal);
        return selected.Select(node => usage.OfNode(node.As<KubeNode>(), pods[node.Name]));
    }

    private async Task<IEnumerable<StoredObject>> SelectAsync(Exchange exchange, ResourceDescriptor resource)
    {
        var (info, query) = (exchange.Info, ListQuery.Read(exchange.Http.Request.Query));
        var snapshot = await server.Storage.Reader.FreshSnapshotAsync(resource, exchange.Http.RequestAborted);
        if (exchange.Verb == "get") return snapshot.Find(info.Namespace, info.Name) is { } named ? [named] : [];
        try
        {
            var (labels, fields) = (Selector.Parse(query.LabelSelector), FieldSelector.Parse(query.FieldSelector));
            return new ObjectFilter(resource, info.Namespace, labels, fields).Select(snapshot.Readable);
        }
        catch (FormatException e)
        {
            throw ApiErrors.BadRequest(e.Message, e);
        }
    }

    private static StatusException WithRemedy(StatusException error) => new(error.Status with { Message = $"{error.Message}: {Remedy}" });
}
