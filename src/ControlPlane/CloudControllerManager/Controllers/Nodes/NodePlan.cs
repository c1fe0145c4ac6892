using System.Net;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.Nodes;

/// <summary>What a node takes over from its instance. Pure. The results are merge patches, or null if the node is right already.</summary>
public static class NodePlan
{
    /// <summary>The addresses that the kubelet was given with --node-ip, separated by commas.</summary>
    private const string ProvidedAddresses = "alpha.kubernetes.io/provided-node-ip";

    /// <summary>How long the instance of a new node may be unknown to the cloud.</summary>
    private static readonly TimeSpan InstanceDelay = TimeSpan.FromMinutes(1);

    public static bool HasTaint(Node node, string key) => node.Spec?.Taints?.Any(t => t.Key == key) == true;

    /// <summary>Whether the node is so new that the cloud may not list its instance yet. It must not be deleted for that.</summary>
    public static bool MayBeUnknown(Node node, DateTimeOffset now) =>
        string.IsNullOrEmpty(node.Spec?.ProviderID) && HasTaint(node, Taints.CloudUninitialized)
            && node.Metadata?.CreationTimestamp is { } created && now - created.Value < InstanceDelay;

    /// <summary>Sets the provider id, the labels for instance type, zone and region, and removes the taint of a new node.</summary>
    public static JsonObject? Initialize(Node node, CloudInstance instance)
    {
        var labels = new JsonObject();
        foreach (var (key, value) in Labels(instance))
            if (value.Length > 0 && node.Labels.GetValueOrDefault(key) != value) labels[key] = value;
        var spec = new JsonObject();
        if (string.IsNullOrEmpty(node.Spec?.ProviderID) && instance.ProviderId.Length > 0) spec["providerID"] = instance.ProviderId;
        if (HasTaint(node, Taints.CloudUninitialized)) spec["taints"] = TaintsWithout(node, Taints.CloudUninitialized);
        if (labels.Count + spec.Count == 0) return null;
        var metadata = Identity(node);
        if (labels.Count > 0) metadata["labels"] = labels;
        return new JsonObject { ["metadata"] = metadata, ["spec"] = spec };
    }

    /// <summary>For the status: the addresses of the instance, and the host name that the kubelet reported if the cloud knows
    /// none.</summary>
    /// <exception cref="CloudException">The kubelet was given an address that the instance does not have.</exception>
    public static JsonObject? Addresses(Node node, CloudInstance instance)
    {
        if (instance.Addresses.Count == 0) return null;
        var known = node.Status?.Addresses ?? [];
        var hostNames = instance.Addresses.Any(a => a.Type == "Hostname") ? [] : known.Where(a => a.Type == "Hostname");
        NodeAddress[] wanted = [.. Preferred(node, instance.Addresses).Concat(hostNames).DistinctBy(a => (a.Type, a.Address))];
        if (known.Select(a => (a.Type, a.Address)).SequenceEqual(wanted.Select(a => (a.Type, a.Address)))) return null;
        return new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = node.Uid },
            ["status"] = new JsonObject { ["addresses"] = new JsonArray([.. wanted.Select(a => ApiJson.ToDocument(a))]) },
        };
    }

    /// <summary>An address that the kubelet was given comes first, and is the only one of its type.</summary>
    private static IEnumerable<NodeAddress> Preferred(Node node, IReadOnlyList<NodeAddress> addresses)
    {
        var preferred = new List<NodeAddress>();
        foreach (var provided in node.Annotations.GetValueOrDefault(ProvidedAddresses)?.Split(',') ?? [])
        {
            var matching = addresses.Where(a => IPAddress.TryParse(a.Address, out var ip) && ip.Equals(Parse(provided))).ToList();
            if (matching.Count == 0)
                throw new CloudException($"failed to get node address from cloud provider that matches ip: {provided}");
            preferred.AddRange(matching);
        }

        return preferred.Concat(addresses.Where(a => preferred.TrueForAll(p => p.Type != a.Type)));
    }

    private static IPAddress? Parse(string address) => IPAddress.TryParse(address.Trim(), out var ip) ? ip : null;

    /// <summary>Keeps pods away from a node whose machine is shut down.</summary>
    public static JsonObject? ShutDown(Node node, bool isShutDown, DateTimeOffset now)
    {
        if (HasTaint(node, Taints.CloudShutdown) == isShutDown) return null;
        var taints = TaintsWithout(node, Taints.CloudShutdown);
        if (isShutDown)
            taints.Add((JsonNode)ApiJson.ToDocument(
                new Taint { Key = Taints.CloudShutdown, Effect = Taints.NoSchedule, TimeAdded = new Time(now) }));
        return new JsonObject { ["metadata"] = Identity(node), ["spec"] = new JsonObject { ["taints"] = taints } };
    }

    /// <summary>With the version that was read, so that the taints of other writers are not lost.</summary>
    private static JsonObject Identity(Node node) => new() { ["uid"] = node.Uid, ["resourceVersion"] = node.ResourceVersion };

    private static JsonArray TaintsWithout(Node node, string key) =>
        new([.. (node.Spec?.Taints ?? []).Where(t => t.Key != key).Select(t => ApiJson.ToDocument(t))]);

    private static IEnumerable<(string Key, string Value)> Labels(CloudInstance instance) =>
    [
        (WellKnownLabels.InstanceType, instance.InstanceType),
        (WellKnownLabels.Zone, instance.Zone),
        (WellKnownLabels.Region, instance.Region),
    ];
}
