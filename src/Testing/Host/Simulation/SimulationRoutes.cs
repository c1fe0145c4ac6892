using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Protocol;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;
using SimulatorRule = MiniKube.Node.Simulator.Behaviors.PodRule;

namespace MiniKube.Testing.Host.Simulation;

/// <summary><c>POST</c> and <c>GET /testing/pod-rules</c>, and <c>DELETE /testing/pod-rules/ID</c>. <c>POST /testing/nodes</c> adds a node,
/// and <c>PUT /testing/nodes/NAME</c> kills or revives one, or a GPU. The last two return when the simulator has acted.</summary>
internal sealed class SimulationRoutes(ClusterSimulation simulation, KubeClient admin, TestingJson json)
{
    private SimulatorControl Control => simulation.IsRunning
        ? simulation.Control
        : throw ApiErrors.BadRequest("this cluster was started without simulated nodes, controllers and scheduler");

    public void AddTo(TestingApi api)
    {
        api.Map("POST", "pod-rules", AddRulesAsync);
        api.Map("GET", "pod-rules", (_, id) => id.Length > 0
            ? throw ApiErrors.MethodNotAllowed()
            : Task.FromResult<object>(new ItemList<SimulatorRule>(Control.Rules.All)));
        api.Map("DELETE", "pod-rules", (_, id) =>
            Task.FromResult<object>(Control.Rules.Remove(id) ?? throw ApiErrors.NotFound(new GroupResource("", "pod-rules"), id)));
        api.Map("POST", "nodes", AddNodeAsync);
        api.Map("PUT", "nodes", SetStateAsync);
    }

    /// <summary>Adds all rules or none. Returns the rule, or a list if there are several.</summary>
    private async Task<object> AddRulesAsync(Exchange exchange, string rest)
    {
        var http = exchange.Http;
        using var body = new StreamReader(http.Request.Body, leaveOpen: true);
        var text = rest == "file" ? (await json.ReadAsync<PodRuleFile>(http)).Text : await body.ReadToEndAsync(http.RequestAborted);
        var rules = PodRuleFiles.Read(text, json).ConvertAll(Control.Rules.Add);
        return rules is [var only] ? only : new ItemList<SimulatorRule>(rules);
    }

    private async Task<object> AddNodeAsync(Exchange exchange, string rest)
    {
        var (control, aborted) = (Control, exchange.Http.RequestAborted);
        var (name, given) = await json.ReadAsync<NewNodeRequest>(exchange.Http);
        var labels = given?.ToDictionary(StringComparer.Ordinal) ?? new(StringComparer.Ordinal);
        if (!labels.TryAdd(SimulatorKeys.Pool, ClusterSimulation.Pool))
            throw ApiErrors.BadRequest($"the label {SimulatorKeys.Pool} is reserved");
        var nodes = admin.Resource<KubeNode>();
        await nodes.CreateAsync(new KubeNode { Metadata = new ObjectMeta { Name = name, Labels = labels } }, aborted);
        await control.WaitForNodeAsync(name, isAlive: true, aborted);
        return ApiJson.ToDocument(await nodes.GetAsync(null, name, aborted));
    }

    private async Task<object> SetStateAsync(Exchange exchange, string name)
    {
        var (control, aborted) = (Control, exchange.Http.RequestAborted);
        var state = await json.ReadAsync<NodeStateRequest>(exchange.Http);
        if (!control.Simulates(name)) throw ApiErrors.NotFound(new GroupResource("", "simulated node"), name);
        if (state.Gpu < 0 || state.Gpu >= simulation.Gpus)
            throw ApiErrors.BadRequest($"{name} has no GPU {state.Gpu}: it has {simulation.Gpus}, which are numbered from 0");
        var key = state.Gpu is { } index ? SimulatorKeys.FailedGpu(index) : SimulatorKeys.Dead;
        var annotations = new JsonObject { [key] = state.Dead ? "true" : null };
        var patch = new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = annotations } };
        await admin.Resource<KubeNode>().PatchAsync(null, name, PatchKind.Merge, patch, null, aborted);
        if (state.Gpu is { } gpu) await control.WaitForGpuAsync(name, gpu, state.Dead, aborted);
        else await control.WaitForNodeAsync(name, !state.Dead, aborted);
        return state;
    }
}
