using MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControllerManager.Tests.Controllers.PersistentVolumes;

/// <summary>What the binder decides about one claim or volume.</summary>
public sealed class VolumeBindingTests
{
    private const string Waits = "WaitForFirstConsumer";
    private readonly ObjectCache<PersistentVolume> _volumes = new();
    private readonly ObjectCache<StorageClass> _classes = new();
    private readonly ObjectCache<Node> _nodes = new();
    private string? _pod;

    private BindingPlan Plan(PersistentVolumeClaim claim) => new ClaimPlan(_volumes, _classes, _nodes, _ => _pod?.Split(' ') ?? [])
        .For(claim);

    private static PersistentVolumeClaim Claim(string? storageClass = "", string? volume = null, params string[] annotations) => new()
    {
        Metadata = new ObjectMeta
        {
            Namespace = "default",
            Name = "data",
            Uid = "u1",
            Annotations = annotations.ToDictionary(a => a, _ => "yes"),
        },
        Spec = new PersistentVolumeClaimSpec
        {
            AccessModes = ["ReadWriteOnce"],
            StorageClassName = storageClass,
            VolumeName = volume,
            Resources = new VolumeResourceRequirements { Requests = Size("1Gi") },
        },
        Status = new PersistentVolumeClaimStatus { Phase = "Pending" },
    };

    private static PersistentVolume Volume(string name, string? uid = null, string? claim = "data", string policy = "Retain",
        string phase = "Available", params string[] annotations) => new()
        {
            Metadata = new ObjectMeta { Name = name, Annotations = annotations.ToDictionary(a => a, _ => "yes") },
            Spec = new PersistentVolumeSpec
            {
                AccessModes = ["ReadWriteOnce", "ReadWriteMany"],
                Capacity = Size("2Gi"),
                PersistentVolumeReclaimPolicy = policy,
                ClaimRef = uid is null ? null : new ObjectReference { Namespace = "default", Name = claim, Uid = uid },
            },
            Status = new PersistentVolumeStatus { Phase = phase },
        };

    private static PersistentVolume Local(string name, string uid) => Volume(name, uid) with
    {
        Metadata = new ObjectMeta
        {
            Name = name,
            Annotations = new Dictionary<string, string> { [VolumeAnnotations.ProvisionedBy] = VolumeAnnotations.LocalProvisioner },
        },
    };

    private static StorageClass Class(string name, string provisioner, string mode = "Immediate") =>
        new() { Metadata = new ObjectMeta { Name = name }, Provisioner = provisioner, VolumeBindingMode = mode };

    private static Dictionary<string, Quantity> Size(string size) => new() { ["storage"] = new Quantity(size) };

    [Fact]
    public void A_claim_that_pretends_to_be_bound_gets_no_volume_of_another_class()
    {
        _volumes.Set(Volume("free"));
        Assert.Equal("VolumeMismatch", Plan(Claim("other", "free", VolumeAnnotations.BindCompleted)).Event?.Reason);
    }

    [Fact]
    public void A_claim_and_an_available_volume_are_bound_to_each_other()
    {
        _volumes.Set(Volume("v1"));
        var plan = Plan(Claim());
        Assert.Equal(("u1", "data"), (plan.Volume!.Spec!.ClaimRef!.Uid, plan.Volume.Spec.ClaimRef.Name));
        Assert.Equal("yes", plan.Volume.Annotations[VolumeAnnotations.BoundByController]);
        Assert.Equal("Bound", plan.VolumeStatus!.Status!.Phase);
        Assert.Equal("v1", plan.Claim!.Spec!.VolumeName);
        Assert.True(plan.Claim.IsFullyBound);
        Assert.Equal("yes", plan.Claim.Annotations[VolumeAnnotations.BoundByController]);
        var status = plan.ClaimStatus!.Status!;
        Assert.Equal(("Bound", "2Gi", 2), (status.Phase, status.Capacity!["storage"].Text, status.AccessModes!.Count));
    }

    [Fact]
    public void What_a_user_bound_is_not_marked_as_bound_by_the_controller()
    {
        _volumes.Set(Volume("v1", uid: ""));
        var plan = Plan(Claim(volume: "v1"));
        Assert.Equal("u1", plan.Volume!.Spec!.ClaimRef!.Uid);
        Assert.DoesNotContain(VolumeAnnotations.BoundByController, plan.Volume.Annotations);
        Assert.DoesNotContain(VolumeAnnotations.BoundByController, plan.Claim!.Annotations);
    }

    [Fact]
    public void A_bound_pair_is_left_alone()
    {
        _volumes.Set(Volume("v1", uid: "u1", phase: "Bound"));
        var claim = Claim(volume: "v1", annotations: VolumeAnnotations.BindCompleted) with
        {
            Status = new() { Phase = "Bound", Capacity = Size("1Gi"), AccessModes = ["ReadWriteOnce", "ReadWriteMany"] },
        };
        Assert.Equal(BindingPlan.Nothing, Plan(claim));
        Assert.Equal(BindingPlan.Nothing, VolumePlan.For(_volumes.Get("v1")!, claim));
    }

    [Theory]
    [InlineData("", null, "FailedBinding", "no persistent volumes available for this claim and no storage class is set")]
    [InlineData("none", null, "ProvisioningFailed", "storageclass.storage.k8s.io \"none\" not found")]
    [InlineData("static", null, "ProvisioningFailed", "no volume plugin matched name: kubernetes.io/no-provisioner")]
    [InlineData("late", null, "WaitForFirstConsumer", "waiting for first consumer to be created before binding")]
    [InlineData("late", "web", "WaitForPodScheduled", "waiting for pod web to be scheduled")]
    [InlineData("late", "a b", "WaitForPodScheduled", "waiting for pods a,b to be scheduled")]
    public void A_pending_claim_says_what_it_waits_for(string storageClass, string? pod, string reason, string message)
    {
        _pod = pod;
        _classes.Set(Class("static", "kubernetes.io/no-provisioner"));
        _classes.Set(Class("late", "example.com/disk", Waits));
        _volumes.Set(Volume("other", uid: "u2", claim: "other"));
        var plan = Plan(Claim(storageClass));
        Assert.Equal((reason, message), (plan.Event!.Reason, plan.Event.Message));
        Assert.Equal(new BindingPlan { Event = plan.Event }, plan);
    }

    [Theory]
    [InlineData("taken", "FailedBinding", "volume \"taken\" already bound to a different claim.")]
    [InlineData("classy", "VolumeMismatch", "Cannot bind to requested volume \"classy\": storageClassName does not match")]
    [InlineData("old", "VolumeMismatch", "Cannot bind to requested volume \"old\": the volume is marked for deletion \"old\"")]
    [InlineData("missing", null, null)]
    public void A_claim_waits_for_the_volume_that_it_names(string name, string? reason, string? message)
    {
        _volumes.Set(Volume("taken", uid: "u2", claim: "other"));
        _volumes.Set(Volume("old") with { Metadata = new ObjectMeta { Name = "old", DeletionTimestamp = Scenario.Now } });
        var classy = Volume("classy");
        _volumes.Set(classy with { Spec = classy.Spec! with { StorageClassName = "fast" } });
        _volumes.Set(Volume("free"));
        var plan = Plan(Claim(volume: name));
        Assert.Equal((reason, message), (plan.Event?.Reason, plan.Event?.Message));
        Assert.Null(plan.Volume);
    }

    [Fact]
    public void The_provisioner_is_named_before_it_is_waited_for()
    {
        _classes.Set(Class("late", "example.com/disk", Waits));
        _nodes.Set(new Node { Metadata = new ObjectMeta { Name = "yes" } });
        var named = Plan(Claim("late", annotations: VolumeAnnotations.SelectedNode)).Claim!;
        Assert.Equal("example.com/disk", named.Annotations[VolumeAnnotations.StorageProvisioner]);
        Assert.Equal("ExternalProvisioning", Plan(named).Event!.Reason);
    }

    [Fact]
    public void A_selected_node_that_is_gone_is_removed_from_the_claim()
    {
        _classes.Set(Class("late", "example.com/disk", Waits));
        var again = Plan(Claim("late", annotations: VolumeAnnotations.SelectedNode)).Claim!;
        Assert.Empty(again.Annotations);
        Assert.Equal("WaitForFirstConsumer", Plan(again).Event!.Reason);
    }

    [Fact]
    public void A_claim_whose_class_waits_gets_only_a_volume_that_is_reserved_for_it()
    {
        _classes.Set(Class("", "example.com/disk", Waits));
        _volumes.Set(Volume("free"));
        Assert.Null(Plan(Claim()).Volume);
        _volumes.Set(Volume("mine", uid: "u1"));
        Assert.Equal("mine", Plan(Claim()).Claim!.Spec!.VolumeName);
    }

    /// <summary>A stolen node must not attract pods with a volume that nobody asked it for.</summary>
    [Theory]
    [InlineData("yes", true)]
    [InlineData("stolen", false)]
    public void A_claim_whose_class_waits_gets_no_volume_of_a_node_that_was_not_selected(string node, bool isBound)
    {
        _classes.Set(Class("", "example.com/disk", Waits));
        _nodes.Set(new Node { Metadata = new ObjectMeta { Name = "yes" } });
        var volume = Local("pvc-u1-" + node, "u1");
        var term = new NodeSelectorTerm { MatchFields = [new() { Key = "metadata.name", Operator = "In", Values = [node] }] };
        _volumes.Set(volume with
        {
            Spec = volume.Spec! with { NodeAffinity = new() { Required = new NodeSelector { NodeSelectorTerms = [term] } } },
        });
        Assert.Equal(isBound, Plan(Claim(annotations: VolumeAnnotations.SelectedNode)).Claim?.Spec?.VolumeName == volume.Name);
        Assert.NotEqual(volume.Name, Plan(Claim()).Claim?.Spec?.VolumeName);
    }

    [Theory]
    [InlineData(VolumeAnnotations.LocalProvisioner, true)]
    [InlineData("example.com/disk", false)]
    public void A_claim_gets_no_volume_that_another_provisioner_has_created_for_it(string provisioner, bool isBound)
    {
        _classes.Set(Class("", provisioner));
        _volumes.Set(Local("pvc-u1", "u1"));
        Assert.Equal(isBound, Plan(Claim()).Claim?.Spec?.VolumeName == "pvc-u1");
    }

    [Fact]
    public void A_claim_gets_the_volume_of_a_CSI_driver_although_the_selected_node_is_gone()
    {
        _classes.Set(Class("", "yes", Waits));
        _volumes.Set(Volume("pvc-u1", uid: "u1", annotations: VolumeAnnotations.ProvisionedBy));
        Assert.Equal("pvc-u1", Plan(Claim(annotations: VolumeAnnotations.SelectedNode)).Claim?.Spec?.VolumeName);
    }

    [Theory]
    [InlineData(Waits, "u1")]
    [InlineData(Waits, "")]
    [InlineData("Immediate", "")]
    public void A_volume_that_was_provisioned_for_an_earlier_claim_can_be_reserved(string mode, string uid)
    {
        _classes.Set(Class("", "example.com/disk", mode));
        _volumes.Set(Local("pvc-u0", uid));
        Assert.Equal("pvc-u0", Plan(Claim()).Claim?.Spec?.VolumeName);
    }

    [Fact]
    public void A_claim_without_a_class_gets_a_later_default_class()
    {
        Assert.Equal("FailedBinding", Plan(Claim(storageClass: null)).Event!.Reason);
        var standard = Class("standard", "example.com/disk");
        _classes.Set(standard with
        {
            Metadata = standard.Metadata! with
            {
                Annotations = new Dictionary<string, string> { ["storageclass.kubernetes.io/is-default-class"] = "true" },
            },
        });
        Assert.Equal("standard", Plan(Claim(storageClass: null)).Claim!.Spec!.StorageClassName);
        Assert.Equal("FailedBinding", Plan(Claim(storageClass: "")).Event!.Reason);
        var claim = Claim(storageClass: null);
        Assert.Null(Plan(claim with { Metadata = claim.Metadata.Annotate((VolumeAnnotations.StorageClassBeta, "")) }).Claim);
    }

    [Theory]
    [InlineData("gone", "ClaimLost")]
    [InlineData("taken", "ClaimMisbound")]
    public void A_bound_claim_without_its_volume_is_lost(string volume, string reason)
    {
        _volumes.Set(Volume("taken", uid: "u2", claim: "other"));
        _volumes.Set(Volume("free"));
        var plan = Plan(Claim(volume: volume, annotations: VolumeAnnotations.BindCompleted));
        Assert.Equal(("Lost", reason), (plan.ClaimStatus!.Status!.Phase, plan.Event!.Reason));
    }

    [Theory]
    [InlineData("Retain", false, "Released", null)]
    [InlineData("Delete", true, "Released", null)]
    [InlineData("Delete", false, "Failed", "VolumeFailedDelete")]
    [InlineData("Recycle", false, "Failed", "VolumeFailedRecycle")]
    public void A_volume_whose_claim_is_deleted_keeps_its_reference(string policy, bool provisioned, string phase, string? reason)
    {
        string[] annotations = provisioned ? [VolumeAnnotations.ProvisionedBy] : [];
        var plan = VolumePlan.For(Volume("v", uid: "u1", policy: policy, phase: "Bound", annotations: annotations), null);
        Assert.Equal((phase, reason), (plan.VolumeStatus!.Status!.Phase, plan.Event?.Reason));
        Assert.Null(plan.Volume);
        Assert.Equal(BindingPlan.Nothing, VolumePlan.For(plan.VolumeStatus, null));
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "data")]
    public void A_volume_whose_claim_chose_another_is_free_again(bool byController, string? reserved)
    {
        string[] annotations = byController ? [VolumeAnnotations.BoundByController] : [];
        var volume = Volume("v", uid: "u1", phase: "Bound", annotations: annotations);
        var plan = VolumePlan.For(volume, Claim(volume: "other", annotations: VolumeAnnotations.BindCompleted));
        Assert.Equal((reserved, null), (plan.Volume!.Spec!.ClaimRef?.Name, plan.Volume.Spec.ClaimRef?.Uid));
        Assert.Equal("Available", plan.VolumeStatus!.Status!.Phase);
    }

    [Theory]
    [InlineData("Bound", false)]
    [InlineData("Available", true)]
    public void A_claim_that_names_a_volume_without_a_reference_waits_until_it_is_no_longer_bound(string phase, bool binds)
    {
        _volumes.Set(Volume("v", phase: phase));
        Assert.Equal(binds, Plan(Claim(volume: "v")).Volume is not null);
    }

    [Fact]
    public void A_volume_that_was_provisioned_in_vain_is_not_offered_to_others()
    {
        var volume = Volume("v", uid: "u1", annotations: [VolumeAnnotations.BoundByController, VolumeAnnotations.ProvisionedBy]);
        var plan = VolumePlan.For(volume, Claim(volume: "other", annotations: VolumeAnnotations.BindCompleted));
        Assert.Equal((null, "Released"), (plan.Volume, plan.VolumeStatus!.Status!.Phase));
    }
}
