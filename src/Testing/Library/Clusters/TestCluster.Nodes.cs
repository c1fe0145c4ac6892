using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>Makes pods behave in a certain way, both those that exist and those that are created later. A newer rule overrides an older
    /// one where they disagree, and both override a pod's annotations.</summary>
    /// <param name="behavior">What the pods do.</param>
    /// <param name="name">The name of a pod, in which <c>*</c> stands for any text: <c>db-0</c>, <c>web-*</c>. Any name if null.</param>
    /// <param name="namespaceName">The namespace; all namespaces if null.</param>
    /// <param name="labelSelector">Selects pods by their labels: <c>app=web</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <example><code>
    /// var rule = await cluster.SimulatePodsAsync(PodBehavior.Crash, labelSelector: "app=web");
    /// await rule.LiftAsync();
    /// </code></example>
    /// <exception cref="TestClusterException">The name, the namespace or the selector is not valid.</exception>
    public async Task<PodRule> SimulatePodsAsync(PodBehavior behavior, string? name = null, string? namespaceName = null,
        string? labelSelector = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(behavior);
        var request = new JsonObject
        {
            ["annotations"] = behavior.ToAnnotations(),
            ["namespace"] = namespaceName == AllNamespaces ? null : namespaceName,
            ["name"] = name,
            ["labelSelector"] = labelSelector,
        };
        var rule = await SendStepAsync(HttpMethod.Post, "/testing/pod-rules", request, cancellationToken).ConfigureAwait(false);
        return new PodRule(this, $"/testing/pod-rules/{rule["id"]}");
    }

    /// <summary>Adds all rules of a file, or none.</summary>
    /// <param name="text">YAML or JSON, with one document for each rule.</param>
    internal Task AddPodRulesAsync(string text, CancellationToken cancellationToken) =>
        SendStepAsync(HttpMethod.Post, "/testing/pod-rules/file", Json.From(new PodRuleFile(text)), cancellationToken);

    /// <summary>Adds a simulated node, and returns its Node when it is ready. To remove a node, delete its Node.</summary>
    /// <param name="name">The name of the node.</param>
    /// <param name="labels">Labels besides those of every node, such as its zone.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="TestClusterException">The node exists, or its name or a label is not valid.</exception>
    public Task<JsonNode> AddNodeAsync(string name, IReadOnlyDictionary<string, string>? labels = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return SendStepAsync(HttpMethod.Post, "/testing/nodes", Json.From(new NewNodeRequest(name, labels)), cancellationToken);
    }

    /// <summary>Makes a node stop reporting, as if its machine had failed. The controllers notice it after 50 seconds, and evict its pods
    /// five minutes later, unless <see cref="TestClusterOptions.QuickEviction"/> is set.</summary>
    /// <param name="name">The name of the node: <c>node-1</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="TestClusterException">There is no such simulated node.</exception>
    public Task KillNodeAsync(string name, CancellationToken cancellationToken = default) =>
        SetDeadAsync(name, gpu: null, true, cancellationToken);

    /// <summary>Makes a dead node report again. Its pods go on, and those that were deleted in the meantime end.</summary>
    /// <inheritdoc cref="KillNodeAsync"/>
    public Task ReviveNodeAsync(string name, CancellationToken cancellationToken = default) =>
        SetDeadAsync(name, gpu: null, false, cancellationToken);

    /// <summary>Makes one of the <see cref="TestClusterOptions.Gpus"/> fail, and returns when its node no longer offers it. A pod that
    /// holds it keeps running, and its status shows the GPU as <c>Unhealthy</c>.</summary>
    /// <param name="node">The name of the node: <c>node-1</c>.</param>
    /// <param name="index">The number of the GPU, from 0.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="TestClusterException">There is no such simulated node or GPU.</exception>
    public Task FailGpuAsync(string node, int index, CancellationToken cancellationToken = default) =>
        SetDeadAsync(node, index, true, cancellationToken);

    /// <summary>Makes a failed GPU healthy, and returns when its node offers it again.</summary>
    /// <inheritdoc cref="FailGpuAsync"/>
    public Task RecoverGpuAsync(string node, int index, CancellationToken cancellationToken = default) =>
        SetDeadAsync(node, index, false, cancellationToken);

    private Task<JsonNode> SetDeadAsync(string name, int? gpu, bool isDead, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        var state = Json.From(new NodeStateRequest(isDead, gpu));
        return SendStepAsync(HttpMethod.Put, $"/testing/nodes/{Selection.Escape(name)}", state, cancellationToken);
    }
}
