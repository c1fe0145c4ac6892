using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.FlowControl;

namespace MiniKube.ControlPlane.ApiServer.Resources.FlowControl;

public static class PriorityLevelConfigurationResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<PriorityLevelConfiguration>(),
        Strategy = new PriorityLevelConfigurationStrategy(),
        Printer = new PriorityLevelTable(),
    };
}

/// <summary>Priority levels. Only the level <c>exempt</c> has no limits.</summary>
public sealed class PriorityLevelConfigurationStrategy : DefaultingStrategy<PriorityLevelConfiguration>
{
    private const int MostQueues = 10_000_000;

    public override bool TracksGeneration => true;

    protected override PriorityLevelConfiguration Default(PriorityLevelConfiguration obj) => obj.Spec switch
    {
        { Type: "Limited", Limited: { } limited } spec when limited.NominalConcurrencyShares is null || limited.LendablePercent is null =>
            obj with
            {
                Spec = spec with
                {
                    Limited = limited with
                    {
                        NominalConcurrencyShares = limited.NominalConcurrencyShares ?? 30,
                        LendablePercent = limited.LendablePercent ?? 0,
                    },
                },
            },
        { Type: "Exempt", Exempt: null or { NominalConcurrencyShares: null } or { LendablePercent: null } } spec => obj with
        {
            Spec = spec with
            {
                Exempt = (spec.Exempt ?? new ExemptPriorityLevelConfiguration()) with
                {
                    NominalConcurrencyShares = spec.Exempt?.NominalConcurrencyShares ?? 0,
                    LendablePercent = spec.Exempt?.LendablePercent ?? 0,
                },
            },
        },
        _ => obj,
    };

    protected override void Validate(RequestContext c, PriorityLevelConfiguration obj, FieldErrors errors)
    {
        PriorityLevelConfigurationSpec spec = obj.Spec ?? new PriorityLevelConfigurationSpec();
        errors.RequireText(Spec.Child("type"), spec.Type);
        if (obj.Name == DefaultLevels.Exempt != (spec.Type == "Exempt"))
            errors.Invalid(Spec.Child("type"), spec.Type, "must be 'Exempt' if and only if `name` is 'exempt'");
        if (spec is { Type: not "Limited", Limited: not null })
            errors.Forbidden(Spec.Child("limited"), "");
        if (spec is { Type: not "Exempt", Exempt: not null })
            errors.Forbidden(Spec.Child("exempt"), "");
        if (spec.Exempt is { } exempt)
            CheckShares(exempt.NominalConcurrencyShares, exempt.LendablePercent, Spec.Child("exempt"), errors);
        if (spec is { Type: "Limited", Limited: null })
            errors.Required(Spec.Child("limited"));
        else if (spec.Limited is { } limited)
            Check(limited, Spec.Child("limited"), errors);
        if (obj.Name == DefaultLevels.CatchAll
            && !JsonEquality.Same(spec, DefaultLevels.All.Single(l => l.Name == obj.Name).Spec))
            errors.Invalid(Spec, JsonEquality.ToNode(spec), $"spec of '{obj.Name}' must equal the fixed value");
    }

    private static void CheckShares(int? shares, int? lendable, FieldPath at, FieldErrors errors)
    {
        if (shares < 0)
            errors.Invalid(at.Child("nominalConcurrencyShares"), shares, "must be a non-negative integer");
        if (lendable is < 0 or > 100)
            errors.Invalid(at.Child("lendablePercent"), lendable, "must be between 0 and 100, inclusive");
    }

    private static void Check(LimitedPriorityLevelConfiguration limited, FieldPath at, FieldErrors errors)
    {
        CheckShares(limited.NominalConcurrencyShares, limited.LendablePercent, at, errors);
        if (limited.BorrowingLimitPercent < 0)
            errors.Invalid(at.Child("borrowingLimitPercent"), limited.BorrowingLimitPercent,
                "if specified, must be a non-negative integer");
        FieldPath response = at.Child("limitResponse");
        FieldPath queuing = response.Child("queuing");
        errors.RequireText(response.Child("type"), limited.LimitResponse?.Type);
        switch (limited.LimitResponse)
        {
            case { Type: not "Queue", Queuing: not null }:
                errors.Forbidden(queuing, "");
                break;
            case { Type: "Queue", Queuing: null }:
                errors.Required(queuing);
                break;
            case { Queuing: { } queues }: Check(queues, queuing, errors); break;
        }
    }

    private static void Check(QueuingConfiguration queuing, FieldPath at, FieldErrors errors)
    {
        int queues = queuing.Queues ?? 0;
        int hand = queuing.HandSize ?? 0;
        if (queuing.QueueLengthLimit is not > 0)
            errors.Invalid(at.Child("queueLengthLimit"), queuing.QueueLengthLimit ?? 0, "must be positive");
        if (queues <= 0)
            errors.Invalid(at.Child("queues"), queues, "must be positive");
        else if (queues > MostQueues)
            errors.Invalid(at.Child("queues"), queues, $"must not be greater than {MostQueues}");
        if (hand <= 0)
            errors.Invalid(at.Child("handSize"), hand, "must be positive");
        else if (hand > queues)
            errors.Invalid(at.Child("handSize"), hand, $"should not be greater than queues ({queues})");
        else if (FlowHand.EntropyBits(queues, hand) > FlowHand.MaxEntropyBits)
            errors.Invalid(at.Child("handSize"), hand,
                $"required entropy bits of deckSize {queues} and handSize {hand} should not be greater than {FlowHand.MaxEntropyBits}");
    }
}
