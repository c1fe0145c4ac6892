using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.ControlPlane.ApiServer.Protections.Admission;

/// <summary>A webhook or a policy changes an object with the permissions of the writer, which is often a component. This plugin runs after
/// them, and undoes their changes to fields that the users of a namespace cannot write and that other components trust. It warns instead
/// of refusing, so that the component's own write succeeds.</summary>
public sealed class ProtectedFields(ILogger log, TimeProvider time) : IMutatingAdmission
{
    public const string PluginName = "ProtectedFields";

    private long _loggedSecond;

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (attributes is { Object: { BeforeMutation: { } sent } obj, Resource: { Namespaced: true, IsCustom: false } })
        {
            var changed = Fields(attributes, obj, sent).Where(m => !JsonNode.DeepEquals(m.In(obj), m.In(sent))).ToArray();
            if (changed.Length > 0) Log(attributes, string.Join(", ", changed.Select(m => m.ToString())));
            foreach (var member in changed)
            {
                member.Set(obj, member.Replacement ?? member.In(sent));
                attributes.Context.AddWarning($"a mutating webhook or policy cannot make this change to {member}; it was ignored");
            }
        }
        return ValueTask.CompletedTask;
    }

    /// <summary>Logs ignored changes, at most once per second, because components do not display warnings.</summary>
    private void Log(AdmissionAttributes a, string fields)
    {
        var second = time.GetUtcNow().ToUnixTimeSeconds();
        if (Interlocked.Exchange(ref _loggedSecond, second) != second)
            AdmissionLog.MutationIgnored(log, fields, a.Resource.Resource, a.Namespace, a.ObjectName, a.User.Name);
    }

    private static IEnumerable<Member> Fields(AdmissionAttributes a, ApiObject obj, ApiObject sent)
    {
        bool Adds(Func<ApiObject, IEnumerable<string?>> addresses) => addresses(obj).Except(addresses(sent)).Any(ip => ip is not null);
        bool MayChange(string member) => member switch
        {
            // A pod whose resize is infeasible does not count with the requests of its spec.
            "conditions" => !a.Is("", "pods", "status") || PendingResizes(obj).SequenceEqual(PendingResizes(sent)),
            "loadBalancer" => a.Is("", "services", "status") && !Adds(LoadBalancerAddresses) && !Adds(VirtualAddresses),
            _ => false,
        };
        return (a.Resource.Group, a.Resource.Resource, a.Subresource) switch
        {
            // With an owner, the garbage collector could be made to delete a quota, for example.
            (_, _, "status") =>
            [
                new("metadata", "ownerReferences"), new("metadata", "finalizers"),
                .. obj.StatusMembers.Concat(sent.StatusMembers).Select(m => m.Key).Distinct().Where(name => !MayChange(name))
                    .Select(name => new Member("status", name)),
            ],
            ("", "pods", "binding") or ("", "bindings", "") => [new(null, "target")],
            // Without it, a claim can be deleted while a pod uses its volume, which no quota counts then.
            ("", "persistentvolumeclaims", "") when sent.Metadata.Finalizers.Except(obj.Metadata.Finalizers)
                .Contains(ProtectionFinalizers.Claim) =>
                [new("metadata", "finalizers", new JsonArray([.. obj.Metadata.Finalizers, ProtectionFinalizers.Claim]))],
            ("", "services", "") when Adds(o => o.As<Service>().Spec?.ExternalIPs ?? []) =>
                [new("spec", "externalIPs"), new("spec", "externalTrafficPolicy")], // the policy is a default for these addresses
            ("", "endpoints", "") => OwnershipFields(obj, sent).Concat(Adds(EndpointAddresses) ? [new(null, "subsets")] : []),
            ("discovery.k8s.io", "endpointslices", "") =>
                OwnershipFields(obj, sent).Concat(Adds(SliceAddresses) ? [new(null, "addressType"), new(null, "endpoints")] : []),
            _ => [],
        };
    }

    /// <summary>A controller removes the addresses of deleted pods only from objects that it recognizes by these fields.</summary>
    private static Member[] OwnershipFields(ApiObject obj, ApiObject sent) =>
        sent.Metadata.Labels.Except(obj.Metadata.Labels).Any(label => label.Key.Contains("kubernetes.io/", StringComparison.Ordinal))
            ? [new("metadata", "ownerReferences"), new("metadata", "labels")]
            : [new("metadata", "ownerReferences")];

    private static IEnumerable<(string?, long?)> PendingResizes(ApiObject pod) =>
        (pod.As<Pod>().Status?.Conditions ?? []).Where(c => c.Type == ResizeCharge.PendingCondition)
            .Select(c => (c.Reason, c.ObservedGeneration));

    private static IEnumerable<string?> LoadBalancerAddresses(ApiObject service) =>
        (service.As<Service>().Status?.LoadBalancer?.Ingress ?? []).Select(i => i.Ip);

    /// <summary>The load balancer addresses that nodes redirect to the Service's pods.</summary>
    private static IEnumerable<string?> VirtualAddresses(ApiObject service) =>
        (service.As<Service>().Status?.LoadBalancer?.Ingress ?? []).Where(i => i.IpMode is null or "VIP").Select(i => i.Ip);

    private static IEnumerable<string?> EndpointAddresses(ApiObject endpoints) => (endpoints.As<Endpoints>().Subsets ?? [])
        .SelectMany(s => (s.Addresses ?? []).Concat(s.NotReadyAddresses ?? [])).Select(e => WithTarget(e.Ip, e.TargetRef));

    private static IEnumerable<string?> SliceAddresses(ApiObject slice) =>
        (slice.As<EndpointSlice>().Endpoints ?? []).SelectMany(e => (e.Addresses ?? []).Select(ip => WithTarget(ip, e.TargetRef)));

    /// <summary>An address counts as new if its target changes, because deleting its pod would no longer remove it.</summary>
    private static string WithTarget(string ip, ObjectReference? to) => $"{ip} {to?.Kind} {to?.Namespace} {to?.Name} {to?.Uid}";

    /// <param name="Parent">Null for a member of the object itself.</param>
    /// <param name="Replacement">The value to set if only a part of the change is undone.</param>
    private sealed record Member(string? Parent, string Name, JsonNode? Replacement = null)
    {
        public JsonNode? In(ApiObject obj) => (Parent is null ? obj.Document : obj.Document[Parent])?[Name];

        public void Set(ApiObject obj, JsonNode? value)
        {
            var parent = Parent is null ? obj.Edit() : (obj.Edit()[Parent] ??= new JsonObject()).AsObject();
            if (value is null) parent.Remove(Name);
            else parent[Name] = value.DeepClone();
        }

        public override string ToString() => Parent is null ? Name : $"{Parent}.{Name}";
    }
}
