using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Logging;
using MiniKube.Machinery.Hosting.Options;

var flags = FlagBinder.Bind<ControllerManagerOptions>("mk-controller-manager", args, "MK_CONTROLLER_MANAGER");
if (flags.Options is not { } options) return flags.Report();
if (options.Validate() is { } error) return new FlagResult<ControllerManagerOptions>(null, 1, "Error: " + error).Report();
using var logs = ComponentLogging.CreateFactory("mk-controller-manager", options.Process.Logging.Verbosity, options.Process.Logging.Format);
var process = new ControllerProcess("kube-controller-manager", options.Process, ControllerTable.For(options), logs, KeptPods.Reader);
return await ComponentHost.RunAsync("mk-controller-manager", logs, process.RunAsync);
