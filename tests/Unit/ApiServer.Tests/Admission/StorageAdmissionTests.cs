using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using static MiniKube.ApiServer.Tests.Fakes.Requests;

namespace MiniKube.ApiServer.Tests.Admission;

public class StorageAdmissionTests
{
    private const string IsDefault = "storageclass.kubernetes.io/is-default-class";

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("storage.k8s.io", "storageclasses", """{"metadata":{"name":"fixed"},"provisioner":"p"}""")
        .With("storage.k8s.io", "storageclasses", """{"metadata":{"name":"growing"},"provisioner":"p","allowVolumeExpansion":true}""");

    [Fact]
    public async Task A_claim_without_a_class_gets_the_newest_default_class()
    {
        Assert.Null(await ClassOf("""{"spec":{}}"""));
        _objects.With("storage.k8s.io", "storageclasses", Default("old", "2025-01-01T00:00:00Z"))
            .With("storage.k8s.io", "storageclasses", Default("new", "2026-01-01T00:00:00Z"));
        Assert.Equal("new", await ClassOf("""{"spec":{}}"""));
        Assert.Equal("", await ClassOf("""{"spec":{"storageClassName":""}}"""));

        static string Default(string name, string created) =>
            $$$"""{"metadata":{"name":"{{{name}}}","creationTimestamp":"{{{created}}}","annotations":{"{{{IsDefault}}}":"true"}},"provisioner":"p"}""";
    }

    [Theory]
    [InlineData("", "persistentvolumeclaims", """["kubernetes.io/pvc-protection"]""")]
    [InlineData("", "persistentvolumes", """["kubernetes.io/pv-protection"]""")]
    [InlineData("storage.k8s.io", "volumeattributesclasses", """["kubernetes.io/vac-protection"]""")]
    [InlineData("", "pods", null)]
    public async Task Storage_gets_a_finalizer(string group, string resource, string? finalizers)
    {
        var write = Write(_objects, resource, """{"metadata":{"name":"x"}}""", group);
        await new StorageObjectInUseProtection().AdmitAsync(write, default);
        await new StorageObjectInUseProtection().AdmitAsync(write, default);
        Assert.Equal(finalizers, write.Object!.Document["metadata"]!["finalizers"]?.ToJsonString());
    }

    [Theory]
    [InlineData("growing", "Bound", "2Gi", null)]
    [InlineData("fixed", "Pending", "1Gi", null)]
    [InlineData("growing", "Pending", "2Gi", "Only bound persistent volume claims can be expanded")]
    [InlineData("fixed", "Bound", "2Gi",
        "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize")]
    [InlineData("", "Bound", "2Gi",
        "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize")]
    public async Task A_claim_grows_if_it_is_bound_and_its_class_allows_it(string storageClass, string phase, string size, string? why)
    {
        var write = Write(_objects, "persistentvolumeclaims", Claim(size), old: Claim("1Gi"), operation: AdmissionOperation.Update,
            name: "c");
        var refusal = await Record.ExceptionAsync(() => new PersistentVolumeClaimResize().ValidateAsync(write, default).AsTask());
        Assert.Equal(why is null ? null : $"persistentvolumeclaims \"c\" is forbidden: {why}", (refusal as StatusException)?.Message);

        string Claim(string request) =>
            $$$$"""{"metadata":{"name":"c"},"spec":{"storageClassName":"{{{{storageClass}}}}","resources":{"requests":{"storage":"{{{{request}}}}"}}},"status":{"phase":"{{{{phase}}}}"}}""";
    }

    private async Task<string?> ClassOf(string claim)
    {
        var write = Write(_objects, "persistentvolumeclaims", claim);
        await new DefaultStorageClass().AdmitAsync(write, default);
        return (string?)write.Object!.Document["spec"]!["storageClassName"];
    }
}
