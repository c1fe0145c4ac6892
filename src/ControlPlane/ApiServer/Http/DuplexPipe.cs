using System.IO.Pipelines;

namespace MiniKube.ControlPlane.ApiServer.Http;

internal sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
