using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Api.Tests.Rules;

public sealed class VolumeMatchTests
{
    private static readonly PersistentVolumeClaim Claim = new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "data", Uid = "u1" },
        Spec = new PersistentVolumeClaimSpec
        {
            AccessModes = ["ReadWriteOnce"],
            StorageClassName = "fast",
            Resources = new VolumeResourceRequirements { Requests = Size("5Gi") },
        },
    };

    [Fact]
    public void The_smallest_volume_that_is_large_enough_is_found() =>
        Assert.Equal("six", VolumeMatch.Find(Claim, [Volume("four", "4Gi"), Volume("nine", "9Gi"), Volume("six", "6Gi")])?.Name);

    [Fact]
    public void Volumes_with_fewer_access_modes_are_preferred()
    {
        var shared = Volume("shared", "5Gi", s => s with { AccessModes = ["ReadWriteOnce", "ReadWriteMany"] });
        Assert.Equal("single", VolumeMatch.Find(Claim, [shared, Volume("single", "9Gi")])?.Name);
    }

    [Theory]
    [InlineData("requested PV is too small")]
    [InlineData("storageClassName does not match")]
    [InlineData("volumeAttributesClassName does not match")]
    [InlineData("incompatible volumeMode")]
    [InlineData("incompatible accessMode")]
    public void A_volume_that_does_not_fit_is_not_found(string why)
    {
        var volume = Volume("v", "5Gi", s => why switch
        {
            "requested PV is too small" => s with { Capacity = Size("5G") },
            "storageClassName does not match" => s with { StorageClassName = null },
            "volumeAttributesClassName does not match" => s with { VolumeAttributesClassName = "gold" },
            "incompatible volumeMode" => s with { VolumeMode = "Block" },
            _ => s with { AccessModes = ["ReadOnlyMany"] },
        });
        Assert.Equal(why, VolumeMatch.WhyUnsuitable(Claim, volume));
        Assert.Null(VolumeMatch.Find(Claim, [volume]));
    }

    [Fact]
    public void Volumes_that_are_taken_or_not_available_are_not_found()
    {
        var taken = Volume("taken", "5Gi", s => s with { ClaimRef = new ObjectReference { Namespace = "default", Name = "other" } });
        var failed = Volume("failed", "5Gi") with { Status = new PersistentVolumeStatus { Phase = "Failed" } };
        Assert.Null(VolumeMatch.Find(Claim, [taken, failed]));
    }

    [Fact]
    public void The_selector_of_the_claim_counts()
    {
        var claim = Claim with
        {
            Spec = Claim.Spec! with { Selector = new LabelSelector { MatchLabels = new Dictionary<string, string> { ["disk"] = "ssd" } } },
        };
        var plain = Volume("plain", "5Gi");
        var labelled = Volume("labelled", "9Gi");
        labelled = labelled with
        {
            Metadata = labelled.Metadata! with { Labels = new Dictionary<string, string> { ["disk"] = "ssd" } },
        };
        Assert.Equal("labelled", VolumeMatch.Find(claim, [plain, labelled])?.Name);
    }

    [Theory]
    [InlineData("u1", true)]
    [InlineData("", true)]
    [InlineData("u0", false)]
    public void A_reserved_volume_is_found_whatever_its_class_and_phase(string uid, bool found)
    {
        var reserved = Volume("mine", "9Gi", s => s with
        {
            StorageClassName = "",
            ClaimRef = new ObjectReference { Namespace = "default", Name = "data", Uid = uid },
        }) with
        { Status = null };
        Assert.Equal(found ? "mine" : "five", VolumeMatch.Find(Claim, [Volume("five", "5Gi"), reserved])?.Name);
    }

    [Fact]
    public void Only_volumes_that_the_node_reaches_are_found()
    {
        var node = new Node { Metadata = new ObjectMeta { Name = "n1" } };
        Assert.Equal("here", Reachable(Volume("there", "5Gi", At("n2")), Volume("here", "9Gi", At("n1")))?.Name);

        var reserved = Volume("mine", "5Gi",
            s => At("n2")(s) with { ClaimRef = new ObjectReference { Namespace = "default", Name = "data" } });
        Assert.Null(Reachable(reserved, Volume("here", "9Gi", At("n1"))));

        PersistentVolume? Reachable(params PersistentVolume[] volumes) =>
            VolumeMatch.Candidates(Claim, volumes).FirstOrDefault(v => v.IsReachableFrom(node));
    }

    private static Func<PersistentVolumeSpec, PersistentVolumeSpec> At(string node) => s => s with
    {
        NodeAffinity = new VolumeNodeAffinity
        {
            Required = new NodeSelector
            {
                NodeSelectorTerms =
                [
                    new NodeSelectorTerm
                    {
                        MatchFields = [new NodeSelectorRequirement { Key = "metadata.name", Operator = "In", Values = [node] }],
                    },
                ],
            },
        },
    };

    private static PersistentVolume Volume(string name, string size, Func<PersistentVolumeSpec, PersistentVolumeSpec>? change = null)
    {
        var spec = new PersistentVolumeSpec { AccessModes = ["ReadWriteOnce"], StorageClassName = "fast", Capacity = Size(size) };
        return new PersistentVolume
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = change?.Invoke(spec) ?? spec,
            Status = new PersistentVolumeStatus { Phase = "Available" },
        };
    }

    private static Dictionary<string, Quantity> Size(string size) => new() { ["storage"] = new Quantity(size) };
}
