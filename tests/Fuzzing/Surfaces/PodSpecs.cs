using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Status;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>Pods that the API server accepts, and what a kubelet makes of them before it asks the runtime.</summary>
internal sealed class PodSpecs : ISurface
{
    private static readonly SchemaNode Schema = SchemaRegistry.For<Pod>();
    private static readonly ResourceDescriptor Pods = ResourceTable.All.Single(r => r is { Group: "", Resource: "pods" });
    private static readonly SandboxDefaults Node = new("/logs", "/mk", ["10.96.0.10"], "cluster.local",
        ResolverConfig.Parse("nameserver 8.8.8.8\nsearch corp.example\n"));
    private static readonly Dictionary<string, Quantity> Allocatable = new()
    {
        ["cpu"] = new Quantity("4"),
        ["memory"] = new Quantity("8Gi"),
        ["pods"] = new Quantity("110"),
    };

    public IReadOnlyList<byte[]> Corpus { get; } = [Samples.Json(Samples.Pod)];

    public IReadOnlyList<string> Words { get; } =
    [
        .. Samples.Words, "\"hostNetwork\":true,", "\"restartPolicy\":\"Never\",", "\"command\":[\"$(A)$(A)\"],",
        "\"securityContext\":{\"runAsNonRoot\":true},", "\"dnsPolicy\":\"None\",", "\"privileged\":true,", "$(", "$$",
        "metadata.annotations",
        "\"seccompProfile\":{\"type\":\"Localhost\",\"localhostProfile\":\"../x\"},", "\"image\":\"a/b:c@d\",",
        "\"tcpSocket\":{\"port\":1},", "\"grpc\":{\"port\":1},", "\"ephemeralContainers\":[],",
    ];

    public async ValueTask<string> TakeAsync(byte[] input)
    {
        Pod pod;
        try
        {
            var document = BodyDecoder.Decode(input, isYaml: false, Schema, FieldValidation.Ignore);
            var errors = await Strategies.CreateErrorsAsync(Strategies.Context(Pods), document);
            if (errors.Length > 0) return Refusal.Of(errors.Split('\n')[0]);
            pod = ApiJson.FromDocument<Pod>(document);
        }
        catch (StatusException e) when (e.Code < 500)
        {
            return Refusal.Of(e.Code, e.Message);
        }

        return Run(pod);
    }

    private static string Run(Pod pod)
    {
        try
        {
            if (PodAdmission.Check(pod, [], Allocatable, null) is { } failure) return Refusal.Of(failure.ToString());
            SandboxConfig.Build(pod, 1, Node);
            HostsFile.ForPod(pod, ["10.1.1.1"], "cluster.local");
            foreach (var container in pod.Spec!.Containers.Concat(pod.Spec.InitContainers ?? [])) Make(pod, container);
            var inputs = new PodStatusInputs
            {
                Pod = pod,
                Runtime = new PodRuntimeState(),
                Health = new ProbeResults(),
                Waiting = new WaitingReasons(),
                HostAddresses = ["10.0.0.1"],
                Now = DateTimeOffset.UnixEpoch,
            };
            PodPlanner.Plan(pod, inputs.Runtime, inputs.Health);
            StatusPatch.Between(pod, PodStatusBuilder.Build(inputs));
            return "run";
        }
        catch (ContainerConfigException e)
        {
            return Refusal.Of(e.Message);
        }
    }

    private static void Make(Pod pod, Container container)
    {
        var environment = (container.Env ?? [])
            .Select(e => KeyValuePair.Create(e.Name, VariableExpansion.Expand(e.Value ?? "", name => name == "A" ? "$(A)" : null)))
            .DistinctBy(e => e.Key)
            .ToArray();
        foreach (var field in (container.Env ?? []).Select(e => e.ValueFrom?.FieldRef?.FieldPath).OfType<string>())
            FieldPaths.Field(pod, field, ["10.1.1.1"], ["10.0.0.1"]);
        foreach (var resource in (container.Env ?? []).Select(e => e.ValueFrom?.ResourceFieldRef).OfType<ResourceFieldSelector>())
            FieldPaths.Resource(pod, container.Name, resource, Allocatable);
        ContainerHash.Of(container);
        ContainerConfigs.Build(
            new ContainerInputs
            {
                Pod = pod,
                Container = container,
                ImageRef = "sha256:1",
                Environment = environment,
                NodeMemoryBytes = 8L << 30,
            });
    }
}
