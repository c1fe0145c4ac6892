using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Client.Informers;

/// <summary>Carries a trace across a watch. Each write has its own resourceVersion, so that names the cause, and neither the object nor
/// the protocol needs anything else.</summary>
internal static class WatchSteps
{
    public static TraceStep Saw(this TraceStep step, ResourceType type, IKubeObject item) =>
        step.About(StepRecord.KindOf(type.Group, type.Kind), item.Metadata?.Namespace, item.Name)
            .With(record => record with { Saw = item.ResourceVersion });
}
