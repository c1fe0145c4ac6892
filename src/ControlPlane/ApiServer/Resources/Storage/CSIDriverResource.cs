using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Resources.Storage;

public static class CSIDriverResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<CSIDriver>(),
        Strategy = new CSIDriverStrategy(),
        Printer = new CSIDriverTable(),
    };
}

public sealed class CSIDriverStrategy : DefaultingStrategy<CSIDriver>
{
    private const int ShortestTokenSeconds = 600;
    private const int ShortestUpdateSeconds = 10;

    private const string TokensInAttributes = "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, "
        + "set to true to prevent possible logging of tokens in volume attributes";

    private const string NoContextMounts = "spec.seLinuxMount: MiniKube does not mount volumes with the option \"context\", "
        + "so the field has no effect";

    public override bool AllowUnconditionalUpdate => false;

    public override IReadOnlyList<GatedField> GatedFields { get; } = [new(Gates.VolumeLimitScaling, "spec.preventPodSchedulingIfMissing")];

    private bool HasVolumeLimitScaling { get; init; } = true;

    public override ResourceStrategy With(FeatureSet features) =>
        features.IsEnabled(Gates.VolumeLimitScaling) ? this : new CSIDriverStrategy { HasVolumeLimitScaling = false };

    public override bool MayLackDefaults(ReadOnlySpan<byte> json) =>
        HasVolumeLimitScaling && JsonMember.Of(JsonMember.Of(json, "spec"u8), "preventPodSchedulingIfMissing"u8).IsEmpty;

    /// <summary>The generation counts the changes of the spec, so a new driver has none.</summary>
    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        if (!obj.HasSameBody(old))
            obj.Metadata.Generation = (old.Metadata.Generation ?? 0) + 1;
    }

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old)
    {
        var (spec, before) = (obj.As<CSIDriver>().Spec, old?.As<CSIDriver>().Spec);
        if (spec is { TokenRequests: { Count: > 0 } requests, ServiceAccountTokenInSecrets: null }
            && !requests.SequenceEqual(before?.TokenRequests ?? []))
            yield return TokensInAttributes;
        if (spec?.SeLinuxMount == true && before?.SeLinuxMount != true)
            yield return NoContextMounts;
    }

    protected override CSIDriver Default(CSIDriver obj) => HasVolumeLimitScaling && obj.Spec is { PreventPodSchedulingIfMissing: null } spec
        ? obj with { Spec = spec with { PreventPodSchedulingIfMissing = false } }
        : obj;

    protected override void Validate(RequestContext c, CSIDriver obj, FieldErrors errors)
    {
        for (int i = 0; i < (obj.Spec?.VolumeLifecycleModes?.Count ?? 0); i++)
            if (obj.Spec!.VolumeLifecycleModes![i] is not ("Persistent" or "Ephemeral"))
                errors.NotSupported(Spec.Child("volumeLifecycleModes"), obj.Spec.VolumeLifecycleModes[i], "Persistent", "Ephemeral");
        if (obj.Spec?.NodeAllocatableUpdatePeriodSeconds is < ShortestUpdateSeconds and var period)
            errors.Invalid(Spec.Child("nodeAllocatableUpdatePeriodSeconds"), period,
                $"must be greater than or equal to {ShortestUpdateSeconds} seconds");
        var audiences = new HashSet<string>(StringComparer.Ordinal);
        errors.Each(Spec.Child("tokenRequests"), obj.Spec?.TokenRequests, (at, request) =>
        {
            if (!audiences.Add(request.Audience))
                errors.Duplicate(at.Child("audience"), request.Audience);
            if (request.ExpirationSeconds < ShortestTokenSeconds)
                errors.Invalid(at.Child("expirationSeconds"), request.ExpirationSeconds, "may not specify a duration less than 10 minutes");
        });
        if (obj.Spec is { ServiceAccountTokenInSecrets: { } inSecrets, TokenRequests: null or [] })
            errors.InvalidIfNew(Spec.Child("serviceAccountTokenInSecrets"), inSecrets,
                "serviceAccountTokenInSecrets is set but no tokenRequests are specified");
    }

    protected override void ValidateUpdate(RequestContext c, CSIDriver obj, CSIDriver old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        if (obj.Spec?.AttachRequired != old.Spec?.AttachRequired)
            errors.Invalid(Spec.Child("attachedRequired"), obj.Spec?.AttachRequired, FieldErrors.Immutable);
        if (!JsonEquality.Same(
            new CSIDriverSpec { VolumeLifecycleModes = obj.Spec?.VolumeLifecycleModes },
            new CSIDriverSpec { VolumeLifecycleModes = old.Spec?.VolumeLifecycleModes }))
            errors.Invalid(Spec.Child("volumeLifecycleModes"), obj.Spec?.VolumeLifecycleModes,
                FieldErrors.Immutable);
    }
}
