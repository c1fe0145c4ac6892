using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Events;

namespace MiniKube.ControllerManager.Tests.World;

internal sealed class NoEvents : IEventRecorder
{
    public void Event(IKubeObject about, string type, string reason, string message)
    {
    }
}
