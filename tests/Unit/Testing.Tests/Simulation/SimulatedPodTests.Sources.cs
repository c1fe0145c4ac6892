namespace MiniKube.Testing.Tests.Simulation;

public sealed partial class SimulatedPodTests
{
    private const string SnapshotDefinition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata:
          name: volumesnapshots.snapshot.storage.k8s.io
          annotations: {api-approved.kubernetes.io: "unapproved, for a test"}
        spec:
          group: snapshot.storage.k8s.io
          names: {kind: VolumeSnapshot, plural: volumesnapshots}
          scope: Namespaced
          versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
        """;

    [Fact]
    public async Task A_clone_is_bound_when_its_source_is()
    {
        await ClaimAsync("clone", "{kind: PersistentVolumeClaim, name: original}", field: "dataSource");
        await ClaimEventAsync("clone", "ProvisioningFailed", "persistentvolumeclaim \"original\" not found");

        await ClaimAsync("original", "null");
        await _cluster.WaitForAsync("pvc/clone", claim => claim.Status("phase") == "Bound");
        await ClaimEventAsync("clone", "ProvisioningSucceeded", "Successfully provisioned");
    }

    [Fact]
    public async Task A_claim_is_restored_when_its_snapshot_is_ready()
    {
        await ClaimAsync("restored", "{apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: nightly}");
        await ClaimEventAsync("restored", "ProvisioningFailed", "\"nightly\" not found");
        await _cluster.ApplyAsync(SnapshotDefinition);
        await _cluster.ApplyAsync("apiVersion: snapshot.storage.k8s.io/v1\nkind: VolumeSnapshot\nmetadata: {name: nightly}");
        await ClaimEventAsync("restored", "ProvisioningFailed", "snapshot nightly is not Ready");

        await _cluster.PatchAsync("volumesnapshot/nightly", """{"status": {"readyToUse": true}}""");
        await _cluster.WaitForAsync("pvc/restored", claim => claim.Status("phase") == "Bound");
    }

    [Fact]
    public async Task A_claim_with_another_source_is_left_to_its_populator()
    {
        await ClaimAsync("populated", "{apiGroup: example.com, kind: Backup, name: nightly}");
        await ClaimEventAsync("populated", "Provisioning", "Assuming an external populator");
        Assert.Equal("Pending", (await _cluster.GetAsync("pvc/populated")).Status("phase"));
    }

    private async Task ClaimAsync(string name, string source, string field = "dataSourceRef") => await _cluster.ApplyAsync($$"""
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: sources}
        provisioner: simulator.mk.dev/empty
        ---
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: {{name}} }
        spec:
          storageClassName: sources
          accessModes: [ReadWriteOnce]
          resources: {requests: {storage: 1Gi} }
          {{field}}: {{source}}
        """);

    private async Task ClaimEventAsync(string claim, string reason, string text) => await _cluster.WaitForListAsync("events", events =>
        events.Any(e => $"{e["involvedObject"]!["name"]} {e["reason"]}" == $"{claim} {reason}"
            && $"{e["message"]}".Contains(text, Exactly)));
}
