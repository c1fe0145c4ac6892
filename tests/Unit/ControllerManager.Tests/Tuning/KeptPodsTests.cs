using System.Text;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Tuning;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControllerManager.Tests.Tuning;

/// <summary>Runs alone: a value is not shared if other tests have filled its bucket of <see cref="SharedValues"/>.</summary>
[CollectionDefinition(nameof(KeptPodsTests), DisableParallelization = true), Collection(nameof(KeptPodsTests))]
public sealed class KeptPodsTests
{
    [Fact]
    public void A_pod_is_complete_apart_from_what_no_controller_reads()
    {
        var expected = ApiJson.ToDocument(ApiJson.Deserialize<Pod>(Text("a")));
        var (spec, statuses) = (expected["spec"]!, expected["status"]!["containerStatuses"]!.AsArray());
        spec["volumes"]!.AsArray().RemoveAt(1);
        Assert.True(spec["containers"]![0]!.AsObject().Remove("volumeMounts"));
        Assert.True(statuses[0]!.AsObject().Remove("volumeMounts") && statuses[0]!.AsObject().Remove("containerID"));
        Assert.True(statuses[1]!["state"]!["running"]!.AsObject().Remove("startedAt"));
        Assert.True(expected["status"]!["conditions"]![1]!.AsObject().Remove("lastTransitionTime"));

        var pod = Read("a");
        var writable = pod with
        {
            Spec = pod.Spec! with { Containers = [pod.Spec.Containers[0] with { VolumeMounts = null }] },
            Status = pod.Status! with
            {
                ContainerStatuses = [.. pod.Status.ContainerStatuses!.Select(s => s with { VolumeMounts = null })],
            },
        };
        Assert.Equal(expected.ToJsonString(), ApiJson.ToDocument(writable).ToJsonString());
    }

    [Fact]
    public void A_pod_cannot_be_written_back_and_its_mounts_cannot_be_mistaken_for_none()
    {
        var pod = Read("a");
        Assert.Throws<InvalidOperationException>(() => ApiJson.Serialize(pod));
        Assert.Throws<InvalidOperationException>(() => pod.Spec!.Containers[0].VolumeMounts!.Count);
    }

    [Fact]
    public void A_template_is_complete() =>
        Assert.Equal(ApiJson.Serialize(ApiJson.Deserialize<PodTemplateSpec>(Text("a"))),
            ApiJson.Serialize(KeptPods.Reader.Read<PodTemplateSpec>(Text("a"))));

    [Fact]
    public void Replicas_share_their_parts_although_their_token_volumes_differ()
    {
        GC.Collect();
        var (a, b) = (Read("a"), Read("b"));
        Assert.Same(a.Spec!.Containers, b.Spec!.Containers);
        Assert.Same(a.Spec.Volumes, b.Spec.Volumes);
        Assert.Same(a.Spec.Affinity, b.Spec.Affinity);
        Assert.Same(a.Status!.ContainerStatuses, b.Status!.ContainerStatuses);
        Assert.Same(a.Status.Conditions![1], b.Status.Conditions![1]);
        Assert.Same(a.Metadata!.Labels, b.Metadata!.Labels);
        Assert.Same(a.Metadata.OwnerReferences, b.Metadata.OwnerReferences);
    }

    private static Pod Read(string name) => KeptPods.Reader.Read<Pod>(Text(name));

    private static byte[] Text(string name) => Encoding.UTF8.GetBytes("""
        {"metadata":{"name":"$","labels":{"app":"web"},
           "ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web","uid":"1"}]},
         "spec":{"nodeName":"node-$","securityContext":{"runAsUser":1},
           "affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"topologyKey":"zone"}]}},
           "volumes":[{"name":"data","persistentVolumeClaim":{"claimName":"data"}},{"name":"token-$","projected":{"defaultMode":420}}],
           "containers":[{"name":"c","image":"web","env":[{"name":"A","value":"b"}],"ports":[{"containerPort":80}],
             "resources":{"requests":{"cpu":"1"}},"volumeMounts":[{"name":"token-$","mountPath":"/token"}]}]},
         "status":{"phase":"Failed","conditions":[{"type":"Ready","status":"False","lastTransitionTime":"2026-01-01T10:00:00Z"},
             {"type":"Initialized","status":"True","reason":"r","lastTransitionTime":"2026-01-01T10:00:00Z"}],
           "containerStatuses":[{"name":"c","restartCount":2,"containerID":"containerd://$","resources":{"requests":{"cpu":"2"}},
             "state":{"terminated":{"exitCode":3,"finishedAt":"2026-01-01T10:00:00Z"}},
             "lastState":{"terminated":{"exitCode":4}},"user":{"linux":{"uid":1,"gid":2}},
             "volumeMounts":[{"name":"token-$","mountPath":"/token"}]},
             {"name":"d","state":{"running":{"startedAt":"2026-01-01T10:00:00Z"}}}]}}
        """.Replace("$", name, StringComparison.Ordinal));
}
