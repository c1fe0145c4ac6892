using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Client.Events;

/// <summary>An event that waits to be written.</summary>
internal sealed record RecordedEvent(ObjectReference About, string Type, string Reason, string Message, DateTimeOffset At)
{
    public static RecordedEvent Of(IKubeObject about, string type, string reason, string message, DateTimeOffset at) =>
        new(ReferenceTo(about), type, reason, message.Length > 1024 ? message[..1021] + "..." : message, at);

    private static ObjectReference ReferenceTo(IKubeObject about) =>
        about is ObjectPart part ? ObjectReferences.To(part.Whole) with { FieldPath = part.FieldPath } : ObjectReferences.To(about);
}
