using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.StorageMigration;

[Doc("Has all objects of a resource written again, in the current storage version and with the current encryption key.")]
[ApiType("io.k8s.api.storagemigration.v1.StorageVersionMigration")]
[ApiKind("storagemigration.k8s.io", "v1", "StorageVersionMigration")]
public sealed partial record StorageVersionMigration : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The resource to migrate. Immutable.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public StorageVersionMigrationSpec? Spec { get; init; }

    [Doc("The progress of the migration.")]
    [JsonPropertyName("status"), Field(3)]
    public StorageVersionMigrationStatus? Status { get; init; }
}

[Doc("What a migration writes again.")]
[ApiType("io.k8s.api.storagemigration.v1.StorageVersionMigrationSpec")]
public sealed partial record StorageVersionMigrationSpec : ApiRecord
{
    [Doc("The resource whose objects are written again.")]
    [JsonPropertyName("resource"), Field(1, Required = true, Zero = Zero.Implied)]
    public MigratedResource? Resource { get; init; }
}

[Doc("A resource of the API, in any version.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.GroupResource")]
public sealed partial record MigratedResource : ApiRecord
{
    [Doc("The API group; empty for the core group.")]
    [JsonPropertyName("group"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Group { get => field ?? ""; init; }

    [Doc("The plural name, such as secrets.")]
    [JsonPropertyName("resource"), Field(2, Required = true, Zero = Zero.Implied)]
    public string Resource { get => field ?? ""; init; }
}

[Doc("The progress of a migration.")]
[ApiType("io.k8s.api.storagemigration.v1.StorageVersionMigrationStatus")]
public sealed partial record StorageVersionMigrationStatus : ApiRecord
{
    [Doc("Running, Succeeded or Failed.")]
    [JsonPropertyName("conditions"), Field(1, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<Condition>? Conditions { get; init; }

    [Doc("The version at which the migration began. Newer objects need no migration.")]
    [JsonPropertyName("resourceVersion"), Field(2)]
    public string? ResourceVersion { get; init; }
}

[ApiType("io.k8s.api.storagemigration.v1.StorageVersionMigrationList")]
[ApiKind("storagemigration.k8s.io", "v1", "StorageVersionMigrationList")]
public sealed partial record StorageVersionMigrationList : ApiRecord, IKubeList<StorageVersionMigration>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<StorageVersionMigration> Items { get => field ?? []; init; }
}
