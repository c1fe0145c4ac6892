using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;

/// <summary>The answer to the annotation <see cref="RevisionAnnotations.RollbackTo"/>: a changed Deployment, and an event.</summary>
/// <param name="Deployment">Without the annotation, and with the template of the revision if that exists.</param>
public sealed record DeploymentRollback(Deployment Deployment, string EventType, string Reason, string Message)
{
    private const string NotFound = "DeploymentRollbackRevisionNotFound";

    /// <summary>The revision that the annotation asks for, where 0 is the previous one. Null if there is no valid annotation.</summary>
    internal static long? Requested(Deployment deployment) => long.TryParse(
        deployment.Annotations.GetValueOrDefault(RevisionAnnotations.RollbackTo), NumberStyles.AllowLeadingSign,
        CultureInfo.InvariantCulture, out var revision) ? revision : null;

    internal static DeploymentRollback To(long revision, Deployment deployment, IReadOnlyList<ReplicaSet> sets)
    {
        var others = deployment.Annotations.Where(annotation => annotation.Key != RevisionAnnotations.RollbackTo);
        var cleared = deployment with { Metadata = deployment.Metadata! with { Annotations = others.ToDictionary() } };
        if (revision == 0) revision = sets.Select(RevisionAnnotations.RevisionOf).OrderDescending().ElementAtOrDefault(1);
        if (revision == 0) return new(cleared, "Warning", NotFound, "Unable to find last revision.");
        if (sets.FirstOrDefault(set => RevisionAnnotations.RevisionOf(set) == revision) is not { Spec.Template: { } template } target)
            return new(cleared, "Warning", NotFound, "Unable to find the revision to rollback to.");
        if (TemplateFingerprint.Same(template, deployment.Spec?.Template))
            return new(cleared, "Warning", "DeploymentRollbackTemplateUnchanged",
                $"The rollback revision contains the same template as current deployment \"{deployment.Name}\"");

        var labels = template.Metadata?.Labels?.Where(label => label.Key != TemplateFingerprint.HashLabel).ToDictionary();
        var metadata = (template.Metadata ?? new ObjectMeta()) with { Labels = labels };
        var restored = cleared with
        {
            Metadata = cleared.Metadata with { Annotations = RevisionAnnotations.AfterRollback(cleared, target) },
            Spec = cleared.Spec! with { Template = template with { Metadata = metadata } },
        };
        return new(restored, "Normal", "DeploymentRollback", $"Rolled back deployment \"{deployment.Name}\" to revision {revision}");
    }
}
